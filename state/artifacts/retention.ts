import { instantAfter } from "../../model/clock-jump.ts";
import type { CheckpointRecord } from "../../model/job/checkpoint.ts";
import { type JobSummary, isTerminal } from "../../model/job/job.ts";
import { resultsKey } from "../../model/job/results.ts";
import { RETENTION_MS, storedContents } from "../../model/job/retention.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { holdsPassedWeights, isWhole } from "../checkpoints.ts";
import type { StateView } from "../state-view.ts";
import { canHold, isPermanent } from "./placement.ts";
import { withoutNamedData } from "../../model/data/project-data.ts";
import { isNamed } from "../../model/data/data-set.ts";
import { mayEndInSave } from "../numbered-saves.ts";

type View = Pick<StateView, "mesh" | "files" | "nodes" | "cloud">;

/** Until when (Unix ms) the mesh keeps all uploads and checkpoints of the job; Infinity until it has ended. */
export function allRetainedUntil(view: View, { state, removed }: JobSummary): number {
  // A removed job must not come back when the clock is set back.
  if (removed !== undefined) return 0;
  return "endedAt" in state ? instantAfter(view, state.endedAt, RETENTION_MS) : Infinity;
}

/** The same for its last checkpoints, items, uploaded data and environment. */
export function retainedUntil(view: View, job: JobSummary): number {
  const until = allRetainedUntil(view, job);
  if (job.steps === undefined || job.removed !== undefined || until === Infinity) return until;
  if (isCheckpointInResults(view, job)) return until;
  const contents = [...storedContents(withoutNamedData(job.spec)), ...(job.steps.at(-1)?.parts ?? [])];
  // Without a record it has expired before.
  return contents.every(({ id }) => view.files.copies.has(id)) ? Infinity : until;
}

/** Code stays as long as its job's results, and as long as anything else with which the job could run again. */
export function keepsCode(view: View, job: JobSummary, now: number): boolean {
  const { code } = job.spec;
  if (code === undefined || job.removed !== undefined) return false;
  // Without a record it has expired before.
  return (view.files.copies.has(code.id) && !haveResultsExpired(view, job)) || now < retainedUntil(view, job);
}

/** The newest, the one with which the job would go on, the last whole save, the one that `job://` gives, and those that are kept for the user. */
export function lastCheckpoints(job: JobSummary): ReadonlySet<CheckpointRecord | undefined> {
  const { steps = [], resumeTest } = job;
  const usable = steps.filter(({ verdict }) => verdict !== "skipped");
  const unused = steps.filter((step) => step.unusedBy !== undefined || holdsPassedWeights(step));
  const numbered =
    !isTerminal(job.state) || mayEndInSave(job)
      ? usable.findLast(({ saveNumber }) => saveNumber !== undefined)
      : undefined;
  const tested = steps.filter(({ name }) => name === resumeTest?.kept);
  return new Set([steps.at(-1), usable.at(-1), usable.findLast(isWhole), numbered, ...unused, ...tested]);
}

/** Names an upload of the job that the mesh no longer keeps; null for none. */
export function describeExpiredUpload(view: View, job: JobSummary, now: number): string | null {
  const until = allRetainedUntil(view, job);
  if (now < until) return null;
  const { code, items, data = [], uploadedEnvironment } = job.spec;
  if (code && !keepsCode(view, job, now)) return "its code has expired";
  const current = new Set(view.mesh?.dataSets?.map(({ id }) => id));
  const replaced = data.find(
    (one) => isNamed(one) && one.content !== undefined && !current.has(one.content.id),
  );
  const [folder] = withoutNamedData(job.spec).data ?? [];
  const own =
    (items && "its items") ??
    (uploadedEnvironment && "its environment") ??
    (folder && `its folder ${folder.from ?? folder.path}`);
  const lost =
    (now < retainedUntil(view, job) ? undefined : own) ??
    (replaced && `its version of data set ${replaced.name}`);
  return lost === undefined ? null : `${lost} expired at ${formatInstant(until)}`;
}

/** Whether nobody will continue the job. Its last attempt has then left the last checkpoint among its results. */
export function isFinished({ state, stoppedEarly, steps, history }: JobSummary): boolean {
  return (
    (state.kind === "succeeded" || stoppedEarly === true) && steps?.at(-1)?.attempt === history.at(-1)?.number
  );
}

function isCheckpointInResults(view: View, job: JobSummary): boolean {
  if (job.history.length === 0 || !isFinished(job)) return false;
  return listLastResults(view, job).every(({ left, lacking, isExpired }) => {
    const isDeletedByOwner = isExpired && lacking.some((holder) => isPermanent(view, holder));
    return isDeletedByOwner || left.some((holder) => isPermanent(view, holder) && canHold(view, holder));
  });
}

/** Whether the nodes' retention policies have deleted all copies. A lost machine takes no code with it. */
function haveResultsExpired(view: View, job: JobSummary): boolean {
  const results = listLastResults(view, job);
  return results.length > 0 && results.every(({ left, isExpired }) => isExpired && left.length === 0);
}

/** For each node of the job's last attempt: the nodes that still have its results, and those that no longer do. */
function listLastResults(view: View, job: JobSummary) {
  const last = job.history.at(-1);
  if (last === undefined) return [];
  const parts = view.files.copied.get(job.id)?.parts.filter(({ attempt }) => attempt === last.number);
  return last.nodes.map((node) => {
    const { holders = [node], lost } = parts?.find((part) => part.node === node) ?? {};
    const { lacking = [], isExpired = false } =
      view.files.copies.get(resultsKey(job.id, last.number, node)) ?? {};
    const left = lost ? [] : holders.filter((holder) => !lacking.includes(holder));
    return { left, lacking, isExpired };
  });
}
