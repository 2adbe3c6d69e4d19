import { hash } from "node:crypto";
import { posix } from "node:path";
import { status } from "@grpc/grpc-js";
import {
  findCheckpointFolder,
  formatJobSource,
  JOB_SOURCE_FORM,
  parseJobSource,
  type JobSource,
} from "../../../model/data/job-source.ts";
import { defined } from "../../../model/defined.ts";
import { jobId, nodeId } from "../../../model/ids.ts";
import { formatJobNumber } from "../../../model/job/advised-commands.ts";
import {
  isTerminal,
  needsEnd,
  type Code,
  type Dependency,
  type JobData,
  type JobRecord,
} from "../../../model/job/job.ts";
import { namesOne, parseJobWord } from "../../../model/job/selection/job-word.ts";
import { groupValues } from "../../../model/secrets/file-rule.ts";
import { mayLookInto, type Principal } from "../../../model/users/principal.ts";
import type { CopyJobFolderReply__Output } from "../../../proto/gen/gpumesh/v1/CopyJobFolderReply.ts";
import type { CopyJobFolderRequest } from "../../../proto/gen/gpumesh/v1/CopyJobFolderRequest.ts";
import type { JobFolderPart } from "../../../proto/gen/gpumesh/v1/JobFolderPart.ts";
import type { StateView } from "../../../state/state-view.ts";
import { CallError, callErrorOf } from "../../mesh/call-error.ts";
import { freshStore, storeOf, type ApiContext } from "../api-context.ts";
import { loadMaskedValues } from "../jobs/job-reader.ts";
import { relayFirst, sourceAt } from "../jobs/relay-first.ts";
import { selectJobs } from "../jobs/selection-calls.ts";
import { authorizeRequest } from "../middleware/workspace-scope.ts";
import { SlowWork, type WorkOrder } from "../slow-work.ts";
import { describeOmissions } from "./describe-omissions.ts";
import { findInheritance } from "./inherited-files.ts";
import { adviseRerun, loadSourceJob, locateJobFolder, type LocatedFolder } from "./locate-job-folder.ts";

/** Stands for the copy in a call that only checks. */
const NOT_COPIED: Code = { id: "0".repeat(64), bytes: 0, nodes: ["none"], tree: true };

export interface PinnedFolder extends Required<Pick<JobData, "content" | "origin">> {
  readonly files: number;
  /** Names the files that the job had in that folder, and that the copy lacks. */
  readonly warning?: string;
}

interface Wanted {
  /** `job://…` */
  readonly from: string;
  readonly requestId: string;
  /** The dependencies of the job that will read it. */
  readonly after?: readonly Dependency[] | undefined;
  /** Other users will read the copy, so it may hold no secret even of the caller's own job. */
  readonly isShared?: true;
}

const copiesByDaemon = new WeakMap<ApiContext["peers"], SlowWork<PinnedFolder>>();

/**
 * Has a node store a folder of a job as a tree, with the files that this user may read. A dry run copies nothing. Throws a
 * CallError for a refusal, and as `SlowWork.ask`.
 */
export async function pinJobFolder(
  context: ApiContext,
  wanted: Wanted,
  user: Principal,
): Promise<PinnedFolder> {
  if (context.isDryRun) {
    const { origin } = await orderCopy(context, wanted, user);
    return { content: NOT_COPIED, origin, files: 0 };
  }
  const copies = copiesByDaemon.getOrInsertComputed(context.peers, () => new SlowWork());
  return copies.ask(JSON.stringify([user.name, wanted]), () => orderCopy(context, wanted, user));
}

async function orderCopy(
  context: ApiContext,
  { from, after = [], isShared }: Wanted,
  user: Principal,
): Promise<WorkOrder<PinnedFolder> & Pick<PinnedFolder, "origin">> {
  const source = parseJobSource(from);
  if (source === undefined)
    throw new CallError(status.INVALID_ARGUMENT, `${from} names no folder of a job: give ${JOB_SOURCE_FORM}`);
  const job = await findReadableJob(context, source, user);
  if (source.checkpoint === undefined) refuseIfAwaited(job, after);
  const store = storeOf(context);
  const located = locateJobFolder(store.view(), job, source, context.now());
  const isScreened = isShared ?? user.name !== job.submittedBy;
  const values = await loadMaskedValues(store, job.id).catch((error: unknown) => {
    if (isScreened) throw error;
    return null;
  });
  const hasSecrets = !isScreened && (values === null || groupValues(values).all.length > 0);
  const title = formatJobSource({
    ...source,
    job: formatJobNumber(job),
    ...defined({ checkpoint: located.checkpoint }),
  });
  const origin = { job: job.id, source: title, ...(hasSecrets && { hasSecrets }) };
  const writtenOnly = !mayLookInto(user, job.submittedBy);
  const { namedFolder } = located.checks;
  const inherited = namedFolder ? await findInheritance(context, job, namedFolder, user) : undefined;
  const hidden = [...(isScreened && values ? [values] : []), ...(inherited?.values ?? [])];
  const request = {
    parts: located.parts.map((part) => withWrittenOnly(part, writtenOnly)),
    paths: [...located.paths],
    ...located.checks,
    ...(inherited && { inheritedJson: JSON.stringify(inherited.files) }),
    credentials: hidden.flatMap(({ credentials }) => credentials),
    others: hidden.flatMap(({ others }) => others),
  };
  const run: WorkOrder<PinnedFolder>["run"] = async (onProgress, signal) => {
    const reply = await copyOnAnyHolder(context, request, onProgress, signal).catch((error: unknown) => {
      throw describeFailure(store.view(), job, located, callErrorOf(error));
    });
    const lackingJob = reply.lackingJob || (inherited?.cutAt ?? 0);
    const warning = namedFolder
      ? describeOmissions(job, source, { ...reply, lackingJob }, !writtenOnly)
      : undefined;
    const ifMissing = warning ?? located.ifMissing;
    if (reply.stored === null)
      throw describeRefusal(job, source, { ...located, ifMissing }, reply, isShared === true);
    const { id, bytes, nodes } = reply.stored;
    return { content: { id, bytes, nodes, tree: true }, origin, files: reply.files, ...defined({ warning }) };
  };
  return {
    key: hash("sha256", JSON.stringify([request, origin, isShared])),
    activity: `copying ${title}`,
    run,
    origin,
  };
}

/** Goes by the rules of `job files`. */
async function findReadableJob(context: ApiContext, source: JobSource, user: Principal): Promise<JobRecord> {
  const store = await freshStore(context);
  const word = parseJobWord(source.job);
  if (word.kind !== "fault" && !namesOne(word))
    throw new CallError(status.INVALID_ARGUMENT, `${source.job} names several jobs: give one number or name`);
  const selection = { words: [source.job], states: [], purpose: "read" };
  const { jobs: [selected] = [] } = await selectJobs(context, selection, user);
  const id = jobId(Number(selected?.id));
  await authorizeRequest(context, user, "ListJobFiles", { jobId: id });
  return loadSourceJob(store, id);
}

/** A job that waits for another's end means that job's results, and would get a save from before them. */
function refuseIfAwaited(job: JobRecord, after: readonly Dependency[]): void {
  const { member, trial } = job.spec;
  const numbers = [job.id, member?.array, trial?.sweep];
  if (isTerminal(job.state) || !after.some((one) => needsEnd(one) && numbers.includes(one.job))) return;
  const name = formatJobNumber(job);
  throw new CallError(
    status.FAILED_PRECONDITION,
    `the job waits for the end of job ${name}, but job:// takes that job's files as they are now. For its results, give --inputs-from ${name}, or submit after: gpumesh job wait ${name}`,
  );
}

function withWrittenOnly(part: JobFolderPart, writtenOnly: boolean): JobFolderPart {
  const { checkpoint, ...results } = part.files ?? {};
  return {
    ...part,
    files: checkpoint ? { checkpoint: { ...checkpoint, writtenOnly } } : { ...results, writtenOnly },
  };
}

/** A holder of the first part does the work, so most bytes stay on their node. Throws the error of the first one. */
async function copyOnAnyHolder(
  context: ApiContext,
  { parts = [], ...request }: CopyJobFolderRequest,
  onProgress: (text: string) => void,
  signal: AbortSignal,
): Promise<CopyJobFolderReply__Output> {
  const view = storeOf(context).view();
  const reachable = parts.map((part) => ({
    ...part,
    holders: part.holders?.filter((node) => isReady(view, node)) ?? [],
  }));
  let fault: CallError | undefined;
  for (const node of reachable[0]?.holders ?? [])
    try {
      const source = sourceAt(context.peers, node, (peer) =>
        peer.copyJobFolder({ ...request, parts: reachable }),
      );
      for await (const reply of relayFirst([source], signal)) {
        if (reply.progress === "") return reply;
        onProgress(reply.progress);
      }
    } catch (error) {
      // Each node would find the same fault in the files.
      if (signal.aborted || callErrorOf(error).code === status.INVALID_ARGUMENT) throw error;
      fault ??= callErrorOf(error);
    }
  throw fault ?? new CallError(status.NOT_FOUND, "no node has them");
}

function isReady({ nodes }: StateView, node: string): boolean {
  return nodes.get(nodeId(node))?.state.kind === "ready";
}

/** A client repeats its call after UNAVAILABLE, so it waits for a holder that restarts. */
function describeFailure(
  view: StateView,
  job: JobRecord,
  { title, parts }: LocatedFolder,
  { code, details }: CallError,
): CallError {
  const refusal = (why: string) => new CallError(status.FAILED_PRECONDITION, `the files of ${title} ${why}`);
  if (code === status.UNAVAILABLE)
    return new CallError(code, `the nodes with the files of ${title} do not answer: ${details}`);
  if (code !== status.NOT_FOUND) return refusal(`cannot be copied: ${details}`);
  const away = [...new Set(parts.flatMap(({ holders = [] }) => holders))].filter(
    (node) => !isReady(view, node),
  );
  return away.length === 0
    ? refusal(`have expired or were deleted; ${adviseRerun(job)}`)
    : refusal(
        `are on ${away.join(" and ")}, which cannot be reached; bring ${away[0]} back, or ${adviseRerun(job)}`,
      );
}

function describeRefusal(
  job: JobRecord,
  { folder }: JobSource,
  { title, ifMissing, checks: { mark = "" } }: LocatedFolder,
  { isMissing, secretPath, unmarkedPath, unsavedPath, lackingJob }: CopyJobFolderReply__Output,
  isShared: boolean,
): CallError {
  const name = formatJobNumber(job);
  const asTheyAre = formatJobSource({ job: name, folder: `code/${folder}` });
  if (isMissing)
    return new CallError(
      status.NOT_FOUND,
      `${title} has no files in ${folder || "its working directory"}; ${ifMissing}`,
    );
  if (lackingJob)
    return new CallError(
      status.FAILED_PRECONDITION,
      `${title} started with the files of job ${lackingJob}, which are no longer available as it had them, so ${folder} may be incomplete; for only the files that it has written, give ${asTheyAre}`,
    );
  if (unsavedPath) {
    const { saveNumber } = job.steps?.findLast((step) => step.saveNumber !== undefined) ?? {};
    const directory = findCheckpointFolder(job.spec) || folder;
    const whole = saveNumber && formatJobSource({ job: name, checkpoint: saveNumber, folder: directory });
    return new CallError(
      status.FAILED_PRECONDITION,
      `${title} wrote ${unsavedPath} after its last marked save, so it may have left half a save; give ${whole ? `${whole} for that save, or ` : ""}${asTheyAre} for its files as they are`,
    );
  }
  if (unmarkedPath)
    return new CallError(
      status.FAILED_PRECONDITION,
      `${unmarkedPath} in ${folder} of ${title} was written after the mark ${mark}, so that folder may hold half a save. Name the folder ${posix.dirname(mark)}, or have the program touch $GPUMESH_CHECKPOINT_MARK after all of its writes. Once the job has ended, ${asTheyAre} gives the files as they are`,
    );
  const who = isShared ? "a data set would give it to other users" : `only ${job.submittedBy} gets that file`;
  return new CallError(
    status.FAILED_PRECONDITION,
    `${secretPath} in ${folder || "the working directory"} of ${title} holds a secret, and ${who}; name a folder without it, or fetch the other files and upload them: gpumesh job files get ${name} PATH`,
  );
}
