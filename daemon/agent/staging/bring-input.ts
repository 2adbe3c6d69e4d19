import { hash } from "node:crypto";
import { chown, mkdir, statfs, utimes } from "node:fs/promises";
import { dirname, join } from "node:path";
import { status } from "@grpc/grpc-js";
import { errorMessage } from "../../../runtime/errors.ts";
import { writeDisposable } from "../../../runtime/node-files.ts";
import type { JobInput } from "../../../model/job/inputs.ts";
import type { ResultPart } from "../../../model/job/results.ts";
import type { MaskedValues } from "../../../model/secrets/masked-values.ts";
import { Interrupted } from "../../../transfer/faults.ts";
import { LIST_TREE } from "../../artifacts/results/find-files.ts";
import type { InputFile } from "../../artifacts/results/input-tree.ts";
import { readList } from "../../artifacts/results/uploaded-files.ts";
import { parseUploads, unpackedMark } from "../../../model/job/upload-list.ts";
import type { JobStorage, WantedInput } from "../part/job-storage.ts";
import { runScript } from "../part/hooks/run-script.ts";
import { READY, readyUnless, type Readiness } from "../part/hooks/hook.ts";
import { CallError, callErrorOf } from "../../mesh/call-error.ts";
import { runAs } from "../../executor/run-as.ts";
import type { Directory } from "../../mesh/members/directory.ts";
import { resultSources } from "../../mesh/members/preferred.ts";
import { removeFolder } from "../../artifacts/remove-folder.ts";
import type { Copy } from "../../artifacts/streams/copy-results.ts";
import { keptFreeBytes, neighboursBytes } from "../../artifacts/trees/block-store.ts";
import { isDiskFull, type Transfers } from "../../artifacts/streams/transfers.ts";
import { listSaves, MergedInputs, type FetchedPart } from "./merge-inputs.ts";
import { screenInput } from "./screen-input.ts";
import { ConflictingInputs } from "../../artifacts/results/choose-among-nodes.ts";

interface Mesh extends Pick<JobStorage, "withSpace"> {
  readonly directory: Directory;
  readonly transfers: Pick<Transfers, "copy" | "measure">;
  /** A folder that all users can pass through, and whose old entries are removed. */
  readonly drafts: string;
  /** What the user of the job `reader` must not see; null if both jobs are of one user. Throws a CallError. */
  readonly askMaskedValues: (job: number, reader: number) => Promise<MaskedValues | null>;
}

// $1 is the draft, which the user owns by now: the daemon writes nothing inside a user's folder. $2 is the working directory.
// With these options cp makes hard links, and writes through no symbolic link.
const OVERLAY = `cd "$2" || exit
[ ! -s "$1/removed" ] || ${LIST_TREE} | comm -z -12 - "$1/removed" | sort -zr | cut -zc2- | xargs -0r rm -df 2>/dev/null
cp -RPlT --remove-destination "$1/all" "$2" || exit
find "$1/all" ! -type d -delete
xargs -0r sh -c 'for save; do
  sleep 0.01
  touch -chr "./$save" "./$save"
  while [ "\${save%/*}" != "$save" ]; do save=\${save%/*}; touch -c "./$save"; done
done' sh <"$1/saves"`;

/**
 * Lays the changes that other jobs made to their working directories, on all of their nodes, over the folder. Programs find their
 * newest save by its ctime or by its folder's times, so the saves get these in their order.
 */
export async function bringInput(mesh: Mesh, wanted: WantedInput, signal: AbortSignal): Promise<Readiness> {
  const { inputs, folder, user, isSentApart, items } = wanted;
  const missing = inputs.find(({ parts }) => parts.length === 0);
  if (missing) return gone(missing.job, "they were removed, or the job runs again");
  const job = inputs.at(-1)?.job;
  const as = runAs(user);
  const owner = as.kind === "user" ? as.user : null;
  const draft = join(mesh.drafts, `${hash("sha256", folder)}.input`);
  try {
    await removeFolder(draft);
    await mkdir(mesh.drafts, { recursive: true, mode: 0o711 });
    await mkdir(draft, 0o700);
    const all = join(draft, "all");
    await mkdir(all);
    const list = inputs.some((one) => one.hasOlderUpload) ? readList(unpackedMark(folder)) : "";
    const uploads = new Map([...(items ?? []), ...parseUploads(list)]);
    const merged = new MergedInputs({ uploads, isSentApart, items });
    const { tree } = merged;
    for (const [nth, input] of [...inputs.entries()].toReversed()) {
      tree.beginInput(input, nth);
      const fetched = await fetchInput(
        mesh,
        { ...wanted, folder: join(draft, `parts.${nth}`) },
        input,
        merged,
        signal,
      );
      if (fetched.kind === "refused") return fetched;
    }
    if (!tree.hasChanges && inputs.some(({ isInherited }) => !isInherited))
      return readyUnless(
        `job ${job} left no files in its working directory, so there are no inputs; to see where it wrote: gpumesh job files ${job}`,
      );
    const files = await merged.moveTo(all, owner);
    if (wanted.writers) noteWriters(wanted.writers, inputs, files);
    const lists = { removed: [...tree.removed].toSorted(), saves: listSaves(files) };
    for (const [name, records] of Object.entries(lists))
      writeDisposable(join(draft, name), Buffer.from(records.map((one) => `${one}\0`).join(""), "latin1"));
    // The user is about to own the draft.
    for (const nth of inputs.keys()) await removeFolder(join(draft, `parts.${nth}`));
    if (owner !== null)
      for (const name of ["removed", "saves", "all", "."])
        await chown(join(draft, name), owner.uid, owner.gid);
    const fault = await runScript(OVERLAY, [draft, folder], user, signal);
    if (fault !== null) throw new Error(fault);
    if (tree.warning !== null) await wanted.warn(tree.warning);
    if (tree.tableWarning !== null) await wanted.warn(tree.tableWarning, "numberedTables");
    return READY;
  } catch (error) {
    if (error instanceof ConflictingInputs) return { kind: "refused", reason: error.message, isFinal: true };
    return readyUnless(
      `the inputs from job ${job} cannot be copied into the working directory: ${errorMessage(error)}`,
    );
  } finally {
    await removeFolder(draft);
  }
}

/** The download of a map has the files of all its tasks in one tree. */
function noteWriters(
  writers: Map<string, number>,
  inputs: readonly JobInput[],
  files: ReadonlyMap<string, InputFile>,
): void {
  const maps = new Map(
    inputs.flatMap(({ job, parts, batch }) => (batch ? parts.map((part) => [part.job, job] as const) : [])),
  );
  for (const [path, { part }] of files) writers.set(path, maps.get(part.job) ?? part.job);
}

/** Downloads each part into a folder below `wanted.folder`, and merges them. */
async function fetchInput(
  mesh: Mesh,
  wanted: WantedInput,
  input: JobInput,
  merged: MergedInputs,
  signal: AbortSignal,
): Promise<Readiness> {
  // The files of a map may arrive under other names.
  const except = input.batch === undefined ? merged.tree.listUnneeded().map((path) => `code/${path}`) : [];
  for (const [task, parts] of Map.groupBy(input.parts, (part) => part.sidecar?.main ?? part.job)) {
    const hidden = await mesh.askMaskedValues(task, wanted.reader).catch(callErrorOf);
    if (hidden instanceof CallError) return refuseUnscreened(task, hidden);
    const fetchedParts: FetchedPart[] = [];
    for (const part of parts) {
      const folder = join(wanted.folder, `${task}.${fetchedParts.length}`);
      const fetched = await fromAnyHolder(mesh, part, (source) =>
        download(mesh, source, part, { ...wanted, folder, except, writtenOnly: hidden !== null }, signal),
      );
      if (fetched.kind === "gone" && part.isOptional) {
        merged.tree.noteLost(part);
        continue;
      }
      if (fetched.kind === "gone") return gone(part.job, fetched.why);
      if (fetched.kind === "refused") return fetched;
      const leaking = hidden && (await screenInput(join(folder, "code"), hidden, signal));
      if (leaking !== null) return refuseCredential(task, leaking);
      fetchedParts.push({ part, folder: join(folder, "code") });
      // To the collector, a draft is in use while its time is recent.
      await utimes(dirname(wanted.folder), new Date(), new Date());
    }
    await merged.addTask(input, fetchedParts);
  }
  await merged.endInput(input);
  return READY;
}

/** Tries the nodes in turn. The job waits for a holder that is only unreachable. */
async function fromAnyHolder(
  { directory }: Mesh,
  part: ResultPart,
  fetch: (source: string) => Promise<Readiness>,
): Promise<Readiness | { readonly kind: "gone"; readonly why: string }> {
  const away: string[] = [];
  let denial: string | null = null;
  let fault = `no node has the files that the job wrote on ${part.node}`;
  for (const source of resultSources(directory, part)) {
    try {
      return await fetch(source);
    } catch (error) {
      const { code, details } = blameSource(error);
      if (code === status.FAILED_PRECONDITION && /: permission denied/i.test(details)) {
        // Only the node that wrote them can tell a file from a folder.
        if (denial === null || source === part.node) denial = details;
      } else if (code === status.FAILED_PRECONDITION) fault = `${source} cannot read them: ${details}`;
      else if (code !== status.NOT_FOUND && part.holders.some((name) => name === source)) away.push(source);
    }
  }
  if (away.length === 0 && denial !== null)
    return readyUnless(
      `the inputs from job ${part.job} are incomplete: ${denial}. Fix its owner and mode on ${part.node}, and submit again; for its path: gpumesh job show ${part.job}`,
    );
  if (away.length === 0) return { kind: "gone", why: fault };
  const cause = `the inputs from job ${part.job} are on ${away.join(" and ")}, which cannot be reached`;
  return { kind: "refused", outage: "code", reason: `${cause}; bring ${away[0]} back, or ${cure(part.job)}` };
}

/** Throws an error that is this node's own, such as a full disk. */
function blameSource(error: unknown): CallError {
  if (error instanceof Interrupted) return new CallError(status.UNAVAILABLE, error.message);
  if (!(error instanceof Error)) throw error;
  if (error.name === "UnreadableResults") return new CallError(status.FAILED_PRECONDITION, error.message);
  if ("details" in error) return callErrorOf(error);
  throw error;
}

/** Copies one node's working directory to `FOLDER/code`. Only the daemon can enter the folder. */
async function download(
  { transfers, drafts, withSpace }: Mesh,
  source: string,
  { job: jobId, attempt, node }: ResultPart,
  {
    part,
    folder,
    user: name,
    onBytes,
    writtenOnly,
    except,
  }: WantedInput & Pick<Required<Copy>, "except"> & { readonly writtenOnly: boolean },
  signal: AbortSignal,
): Promise<Readiness> {
  const as = runAs(name);
  const user = as.kind === "user" ? as.user : null;
  const results = { jobId, attempt, node, names: ["code"], writtenOnly };
  const copy = async (freeBytesMin: number): Promise<Readiness> => {
    await transfers.copy(
      source,
      results,
      // The masking of a log must not alter another name of it.
      { names: results.names, folder, user, freeBytesMin, except, splitsLinks: writtenOnly },
      { signal, onBytes },
    );
    return READY;
  };
  const disk = await statfs(drafts);
  const bytes = await transfers.measure(source, results, signal);
  const wanted = { part, what: `the inputs from job ${jobId}`, bytes };
  const reserved = await withSpace(wanted, () => copy(keptFreeBytes(disk)), signal);
  if (reserved.kind === "prepared" || "outage" in reserved) return reserved;
  // Sparse files may fit although their size does not.
  return copy(neighboursBytes(disk)).catch((error: unknown) => {
    if (isDiskFull(error)) return reserved;
    throw error;
  });
}

function refuseCredential(job: number, path: string): Readiness {
  return readyUnless(
    `${path} of job ${job} holds a secret, so other users cannot take that job's files as inputs; fetch those that you need, and upload them: gpumesh job files get ${job} PATH`,
  );
}

/** The job waits for a leader. */
function refuseUnscreened(job: number, { code, details }: CallError): Readiness {
  const reason = `the inputs from job ${job} cannot be checked for secrets: ${details}`;
  return code === status.FAILED_PRECONDITION
    ? readyUnless(reason)
    : { kind: "refused", outage: "code", reason };
}

function gone(job: number, why: string): Readiness {
  return readyUnless(`the inputs from job ${job} are gone: ${why}; ${cure(job)}`);
}

function cure(job: number): string {
  return `recreate the inputs (gpumesh job rerun ${job}) and resubmit this job with NEW_JOB in its place; to only wait for a job, use --after with --order-only`;
}
