import { status } from "@grpc/grpc-js";
import { defined } from "../../../model/defined.ts";
import type { CopyJobFolderReply } from "../../../proto/gen/gpumesh/v1/CopyJobFolderReply.ts";
import type { CopyJobFolderRequest__Output } from "../../../proto/gen/gpumesh/v1/CopyJobFolderRequest.ts";
import type { JobFolderPart__Output } from "../../../proto/gen/gpumesh/v1/JobFolderPart.ts";
import type { PeerHandlers } from "../../../proto/gen/gpumesh/v1/Peer.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import type { Grant } from "../../../transfer/stream.ts";
import { ProgressMeter } from "../../artifacts/progress.ts";
import { makeSecondCopy } from "../../artifacts/second-copy.ts";
import { isDiskFull } from "../../artifacts/streams/transfers.ts";
import { CallError, callErrorOf } from "../../mesh/call-error.ts";
import { abortedBy } from "../../mesh/server-streams.ts";
import type { NodeStorage } from "./open-storage.ts";
import { BESIDE_PREFIX } from "../../checkpoints/beside/beside-paths.ts";
import { inheritedFiles, type InheritedFiles } from "../../../model/data/inherited-files.ts";
import { resultsKey } from "../../../model/job/results.ts";
import type { Omissions } from "../../artifacts/streams/complete-job-folder.ts";
import type { HeldResults } from "./held-results.ts";
import { existsSync } from "node:fs";
import type { JobFolderPart } from "../../../proto/gen/gpumesh/v1/JobFolderPart.ts";
import { Interrupted } from "../../../transfer/faults.ts";

const REPORT_EVERY_MS = 500;

type Stores = Pick<NodeStorage, "mesh" | "transfers"> & { readonly heldResults: Pick<HeldResults, "find"> };

/** Stores a folder of a job as a tree on this node and on a second one. */
export function jobFolderCall(stores: Stores): Pick<PeerHandlers, "CopyJobFolder"> {
  return {
    CopyJobFolder: (call) => {
      let describe = (): string => "listing its files";
      const reports = setInterval(() => call.write({ progress: describe() }), REPORT_EVERY_MS);
      copyFolder(stores, call.request, (next) => (describe = next), abortedBy(call))
        .finally(() => clearInterval(reports))
        .then(
          (reply) => void (call.write(reply), call.end()),
          (error: unknown) => call.emit("error", toCallError(error, stores.mesh.self)),
        );
    },
  };
}

async function copyFolder(
  stores: Stores,
  { parts, credentials, others, inheritedJson, ...wanted }: CopyJobFolderRequest__Output,
  onPhase: (describe: () => string) => void,
  signal: AbortSignal,
): Promise<CopyJobFolderReply> {
  const { mesh, transfers } = stores;
  const openPart = async (part: JobFolderPart__Output) => {
    const { files, prefix, writtenFromMs: writtenFrom, sidecar } = part;
    const { jobId: job = 0, node = "" } = files ?? {};
    const writer =
      sidecar === undefined ? {} : { sidecar: { main: parts[0]?.files?.jobId ?? job, name: sidecar } };
    // No mark says that the files beside the checkpoint directory are whole.
    const except = files?.checkpoint ? BESIDE_PREFIX : undefined;
    return {
      job,
      node,
      prefix,
      ...writer,
      ...defined({ writtenFrom, except }),
      source: await askAnyHolder(stores, part),
    };
  };
  const inherited = inheritedJson === undefined ? undefined : inheritedFiles.parse(JSON.parse(inheritedJson));
  const uploadList = wanted.namedFolder === undefined ? undefined : await findUploadList(stores, parts);
  let meter = new ProgressMeter(0);
  const copy = await transfers.copyJobFolder(
    async () => ({
      inputs: await askForInputs(stores, inherited),
      parts: await Promise.all(parts.map(openPart)),
    }),
    { ...wanted, inherited, uploadList, values: { credentials, others } },
    {
      signal,
      onBytes: (bytes) => meter.add(bytes),
      onSize: (bytes) => {
        meter = new ProgressMeter(bytes);
        onPhase(() => meter.text);
      },
    },
  );
  if (copy.kind === "missing") return { isMissing: true, ...presentOmissions(copy.omissions) };
  if (copy.kind === "lacking") return { lackingJob: copy.job };
  if (copy.kind !== "stored") return { [`${copy.kind}Path`]: copy.path };

  const { id, bytes, files } = copy;
  const sending = new ProgressMeter(bytes);
  onPhase(() => `replicating, ${sending.text}`);
  // The other holders of a checkpoint have its blocks already.
  const partners = parts[0]?.files?.checkpoint ? parts[0].holders : [];
  const copied = makeSecondCopy(mesh, id, "peer.keepTree", { id, bytes, from: [mesh.self] }, partners);
  let sentBytes = 0;
  const nodes = await transfers.watchSending(id, copied, (total) => {
    sending.add(total - sentBytes);
    sentBytes = total;
  });
  return { stored: { id, bytes, nodes }, files, ...presentOmissions(copy.omissions) };
}

/** A folder to which the question does not apply lacks no uploads. */
function presentOmissions(
  { uploads, saves, mixedIn, lackingJob }: Omissions = { uploads: { count: 0, paths: [] } },
): CopyJobFolderReply {
  const toMessage = (files: Omissions["saves"]) => files && { count: files.count, paths: [...files.paths] };
  return defined({
    uploads: toMessage(uploads),
    saves: toMessage(saves),
    mixedIn: mixedIn && { count: mixedIn.count, jobs: [...mixedIn.jobs] },
    lackingJob,
  });
}

/** Only the node that ran the job has it. */
async function findUploadList(
  { heldResults }: Stores,
  [first]: readonly JobFolderPart__Output[],
): Promise<string | undefined> {
  const results = first?.files && (await heldResults.find(first.files));
  const list = results?.isCopy ? undefined : results?.folders.find(({ name }) => name === "code")?.newerThan;
  return list !== undefined && existsSync(list) ? list : undefined;
}

/** Leaves out the parts that no node has. An upload that an earlier job has only touched is none of its files. */
async function askForInputs(
  stores: Stores,
  inherited: InheritedFiles | undefined,
): Promise<ReadonlyMap<string, Grant>> {
  const grants = new Map<string, Grant>();
  for (const { job: jobId, attempt, node, holders } of inherited?.inputs.flatMap(({ parts }) => parts) ??
    []) {
    const files = { jobId, attempt, node, names: ["code"], writtenOnly: true };
    try {
      grants.set(
        resultsKey(jobId, attempt, node),
        await askAnyHolder(stores, { files, holders: [...holders] }),
      );
    } catch (error) {
      if (callErrorOf(error).code !== status.NOT_FOUND) throw error;
    }
  }
  return grants;
}

/** This node comes first. The error is NOT_FOUND only if all holders say so. */
async function askAnyHolder(
  { mesh, transfers }: Stores,
  { files, holders = [] }: JobFolderPart,
): Promise<Grant> {
  let fault = new CallError(status.NOT_FOUND, "no node has them");
  for (const node of holders.toSorted((a, b) => Number(b === mesh.self) - Number(a === mesh.self)))
    try {
      return await transfers.askForFiles(node, files ?? {});
    } catch (error) {
      const { code, details } = callErrorOf(error);
      if (code !== status.NOT_FOUND) fault = new CallError(code, `node ${node}: ${details}`);
    }
  throw fault;
}

function toCallError(error: unknown, self: string): CallError {
  if (error instanceof CallError) return error;
  if (error instanceof Interrupted) return new CallError(status.UNAVAILABLE, error.message);
  if (isDiskFull(error))
    return new CallError(
      status.RESOURCE_EXHAUSTED,
      `the disk of node ${self} is too full; to see what takes the space: gpumesh mesh storage`,
    );
  const isFinal = error instanceof Error && error.name === "ConflictingInputs";
  return new CallError(isFinal ? status.INVALID_ARGUMENT : status.FAILED_PRECONDITION, errorMessage(error));
}
