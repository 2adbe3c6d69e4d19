/* An upload may take hours. So each submit asks the mesh first, then lists all folders, and only then sends them. */
import { randomUUID } from "node:crypto";
import type { Mesh, StoredContent, SubmitOptions, SweepOptions } from "../../client/client.ts";
import { PendingUpload, PLACEHOLDER } from "./pending-upload.ts";

type Uploads = Pick<SubmitOptions, "code" | "uploadedData" | "uploadedEnvironment" | "items">;
type Job = SubmitOptions & { readonly jobFile: string };

export async function uploadAndSubmit(
  mesh: Mesh,
  jobFile: string,
  options: SubmitOptions,
): ReturnType<Mesh["submit"]> {
  const [faults = []] = await checkJobs(mesh, [{ ...options, jobFile }]);
  if (faults.length > 0) return { kind: "faults", faults };
  const withStored = await sendPending([options]);
  return mesh.submit(jobFile, withStored(options));
}

export async function uploadAndSubmitAll(mesh: Mesh, jobs: readonly Job[]): ReturnType<Mesh["submitAll"]> {
  const checked = await checkJobs(mesh, jobs);
  if (checked.every((faults) => faults.length === 0))
    return mesh.submitAll(jobs.map(await sendPending(jobs)));
  return checked.map((faults) => (faults.length > 0 ? { kind: "faults", faults } : { kind: "heldBack" }));
}

/** @param makeRequestId gets the stored uploads */
export async function uploadAndCreateSweep(
  mesh: Mesh,
  sweepFile: string,
  options: SweepOptions,
  makeRequestId?: (stored: SweepOptions) => string,
): ReturnType<Mesh["createSweep"]> {
  if (findPending([options]).length > 0) {
    const createSweep = forDryRun({ ...options, sweepFile });
    const [faults = []] = await mesh.dryRun({ createSweep, mayBeRepeat: makeRequestId !== undefined });
    if (faults.length > 0) return { kind: "faults", faults };
  }
  const withStored = await sendPending([options]);
  const stored = withStored(options);
  const requestId = makeRequestId?.(stored) ?? randomUUID();
  return mesh.createSweep(sweepFile, { ...stored, requestId });
}

async function checkJobs(mesh: Mesh, jobs: readonly Job[]): ReturnType<Mesh["dryRun"]> {
  return findPending(jobs).length === 0 ? [] : mesh.dryRun({ submitJobs: { jobs: jobs.map(forDryRun) } });
}

function forDryRun<Request extends Uploads>(request: Request): Request & { readonly requestId: string } {
  const withPlaceholders = replaceContents(request, ({ folder }, isTree) => ({
    ...PLACEHOLDER,
    ...(folder && { folder }),
    ...(isTree && { tree: true }),
  }));
  return { ...withPlaceholders, requestId: randomUUID() };
}

/** Returns the function that puts the stored contents into one of these requests. */
async function sendPending<Request extends Uploads>(
  requests: readonly Request[],
): Promise<(request: Request) => Request> {
  const pending = findPending(requests);
  for (const upload of pending) upload.list();
  const stored = new Map<StoredContent, StoredContent>();
  for (const upload of pending) stored.set(upload, await upload.send());
  return (request) => replaceContents(request, (content) => stored.get(content) ?? content);
}

function findPending(requests: readonly Uploads[]): readonly PendingUpload[] {
  const contents = requests.flatMap(({ code, uploadedData, uploadedEnvironment, items }) => {
    const others = [...(uploadedData?.folders ?? []), ...(uploadedEnvironment?.folders ?? []), items];
    return [code, ...others.map((one) => one?.content)];
  });
  return contents.filter((content) => content instanceof PendingUpload);
}

/** @param replace learns whether the content is a tree in every mesh */
function replaceContents<Request extends Uploads>(
  request: Request,
  replace: (content: StoredContent, isTree: boolean) => StoredContent,
): Request {
  const { code, uploadedData, uploadedEnvironment, items } = request;
  const inFolders = (upload: {
    readonly folders: readonly { readonly content: StoredContent | null }[];
  }) => ({
    ...upload,
    folders: upload.folders.map((folder) => ({
      ...folder,
      content: folder.content && replace(folder.content, true),
    })),
  });
  return {
    ...request,
    ...(code && { code: replace(code, false) }),
    ...(uploadedData && { uploadedData: inFolders(uploadedData) }),
    ...(uploadedEnvironment && { uploadedEnvironment: inFolders(uploadedEnvironment) }),
    ...(items?.content && { items: { ...items, content: replace(items.content, false) } }),
  };
}
