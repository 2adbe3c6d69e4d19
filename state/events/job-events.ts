import type { NodeId } from "../../model/ids.ts";
import { formatJobNumber } from "../../model/job/advised-commands.ts";
import { describeIdleWarning, findIdleWarning } from "../../model/job/idle-limit.ts";
import type { JobArray } from "../../model/job/job-array.ts";
import {
  activeAttempt,
  isLive,
  isWholeJob,
  type Attempt,
  type JobSummary,
  type JobState,
  type Part,
} from "../../model/job/job.ts";
import { findDisplacement, findRequeuingPreemption } from "../../model/job/preemption.ts";
import { EVENT_NODES_MAX, type EventKind, type MeshEvent } from "../../model/events/mesh-event.ts";
import { countIndexes, formatIndexes } from "../../model/index-set.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { listWarnings } from "../job-warnings.ts";
import { gpuIndexesOn } from "../nodes/held-gpus.ts";
import type { StateView } from "../state-view.ts";
import { pauseStatus } from "../pause-status.ts";
import { describeExportFailure, type JobExport } from "../../model/job/export.ts";
import { isSidecar, mainId, nameComponent } from "../../model/job/components.ts";
import { takesSnapshots } from "../../model/job/declared-saves.ts";
import { listSaves, nameSave } from "../numbered-saves.ts";

/** An event without what its command gives it. */
export type Happening = Omit<MeshEvent, "id" | "at">;

const NODES_NAMED_MAX = 3;
const OF_SIDECARS: readonly EventKind[] = ["job.paused", "job.resumed", "job.hung", "job.idle"];

/**
 * The event for a change of a job's record; null for none. `before` is undefined for a new or reopened job. A sidecar changes
 * its state with its job, so it has events only for its own troubles.
 *
 * @param sidecarParts the parts of the attempt that the job's sidecars have, or had before the change
 */
export function eventOfJob(
  view: Pick<StateView, "nodes">,
  before: JobSummary | undefined,
  job: JobSummary,
  sidecarParts: readonly Part[] = [],
): Happening | null {
  const [kind, what] = describePause(view, before, job) ?? describeChange(before, job, sidecarParts);
  if (kind === null || (isSidecar(job) && !OF_SIDECARS.includes(kind))) return null;
  const own = activeAttempt(job) ?? (before === undefined ? null : activeAttempt(before));
  const attempt = own && { ...own, parts: [...own.parts, ...sidecarParts] };
  const nodes = listNodes(attempt?.parts ?? []).slice(0, EVENT_NODES_MAX);
  const preemption = kind === "job.requeued" ? findRequeuingPreemption(job) : null;
  const cause = preemption === null ? "" : `was ${preemption.displacement}, and `;
  return {
    kind,
    ...identifyJob(job),
    ...(preemption !== null && { preempted: true }),
    ...(nodes.length === 0 ? {} : { nodes }),
    ...(attempt !== null && activeAttempt(job) === null && releasedBy(view, job, attempt, nodes)),
    text: `job ${nameRecord(job)} (${job.spec.name}) ${cause}${what}`,
  };
}

/** An event for each warning that the job did not have before. */
export function eventsOfWarnings(
  view: Pick<StateView, "nodes" | "mesh">,
  before: JobSummary | undefined,
  job: JobSummary,
): readonly Happening[] {
  if (!isLive(before) || !isWholeJob(job)) return [];
  const added = listWarnings(view, job).filter((warning) => !listWarnings(view, before).includes(warning));
  return added.map((warning) => ({
    kind: "job.warning",
    ...identifyJob(job),
    text: `job ${nameRecord(job)} (${job.spec.name}) has a warning: ${warning}`,
  }));
}

/** The event for a new declared save; null for none. A job without snapshots has only its marks. */
export function eventOfSave(before: JobSummary | undefined, job: JobSummary): Happening | null {
  if (!isLive(before)) return null;
  const subject = `job ${nameRecord(job)} (${job.spec.name})`;
  const toEvent = (text: string): Happening => ({ kind: "job.checkpointed", ...identifyJob(job), text });
  const [save] = listSaves(job.steps ?? [], (before.declaredSaves ?? 0) + 1);
  if (save !== undefined) return toEvent(`${subject} has a new checkpoint: ${nameSave(before, save)}`);
  const isMarked = job.mark !== undefined && job.mark.at !== before.mark?.at;
  return isMarked && !takesSnapshots(before.spec) ? toEvent(`${subject} has marked a save`) : null;
}

export function eventOfFailedExport({ jobs }: Pick<StateView, "jobs">, record: JobExport): Happening | null {
  const job = jobs.get(record.job);
  const text = describeExportFailure(record);
  return job && text ? { kind: "job.exportFailed", ...identifyJob(job), text } : null;
}

function nameRecord(job: JobSummary): string {
  return isSidecar(job) ? nameComponent(job) : formatJobNumber(job);
}

function identifyJob(job: JobSummary) {
  const { member, pool, workspace } = job.spec;
  return { job: mainId(job), ...(member && { array: member.array }), pool, workspace, user: job.submittedBy };
}

/** Components may share a node. */
function listNodes(parts: readonly Part[]): NodeId[] {
  return [...new Set(parts.map(({ node }) => node))];
}

function releasedBy(
  { nodes }: Pick<StateView, "nodes">,
  { history }: JobSummary,
  { placedAt, parts }: Attempt,
  named: readonly NodeId[],
): Pick<Happening, "released"> {
  const byNode = Map.groupBy(parts, ({ node }) => node);
  const gpus = named.map((node) =>
    gpuIndexesOn(nodes.get(node), byNode.get(node)?.flatMap((part) => part.gpus) ?? []),
  );
  if (gpus.every(({ length }) => length === 0)) return {};
  const past = history.at(-1);
  const outcome = past && findDisplacement(past.outcome);
  return { released: { placedAt, gpus, ...(outcome && { outcome }) } };
}

export function eventsOfArray(before: JobArray | undefined, array: JobArray): readonly Happening[] {
  const { id, spec, submittedBy, indexes, skipped = [] } = array;
  const about = { job: id, pool: spec.pool, workspace: spec.workspace, user: submittedBy };
  const subject = `array ${id} (${spec.name})`;
  const events: Happening[] = [];
  if (before === undefined) {
    const text = `${subject} was submitted by ${submittedBy}, with members ${formatIndexes(indexes)}`;
    events.push({ kind: "job.submitted", ...about, text });
  }
  const added = skipped.slice(before?.skipped?.length ?? 0);
  const count = added.reduce((sum, tasks) => sum + countIndexes(tasks.indexes), 0);
  if (count === 0) return events;
  const tasks = count === 1 ? `1 task of ${subject} was` : `${count} tasks of ${subject} were`;
  return [...events, { kind: "job.cancelled", ...about, text: `${tasks} cancelled: ${added[0]?.reason}` }];
}

/** Null unless the job was paused or has resumed. A leader learns of a pause without a quorum only when that is over. */
function describePause(
  view: Pick<StateView, "nodes">,
  before: JobSummary | undefined,
  job: JobSummary,
): readonly [EventKind, string] | null {
  const [old, now] = [before && activeAttempt(before)?.absences, activeAttempt(job)?.absences];
  if (now === undefined) return null;
  const pause = old?.pausedAt === undefined ? pauseStatus(view, job) : null;
  if (pause !== null) return ["job.paused", `is ${pause.summary}`];
  const seconds = Math.round((now.pausedMs - (old?.pausedMs ?? 0)) / 1_000);
  const hasResumed = now.pausedAt === undefined && (seconds > 0 || old?.pausedAt !== undefined);
  return hasResumed && job.state.kind === "running"
    ? ["job.resumed", `resumes after a pause of ${seconds} s`]
    : null;
}

function describeChange(
  before: JobSummary | undefined,
  job: JobSummary,
  sidecarParts: readonly Part[],
): readonly [EventKind | null, string] {
  const { state, hang } = job;
  if (before === undefined) return meaningOf(state, job.reopened ? null : job.submittedBy);
  if (job.stoppedEarly && state.kind === "cancelled" && before.state.kind !== "cancelled")
    return ["job.cancelled", `was ${state.reason}`];
  const idle = findIdleWarning(job);
  if (idle !== undefined && findIdleWarning(before) === undefined)
    return ["job.idle", `is idle: ${describeIdleWarning(idle, job.spec.pool)}`];
  if (hang !== undefined && hang.total !== before.hang?.total) {
    const next =
      state.kind === "running" ? `see gpumesh job stacks ${nameRecord(job)}` : "its attempt is ended";
    return ["job.hung", `hangs: no progress since ${formatInstant(hang.since)}; ${next}`];
  }
  return before.state.kind === state.kind ? [null, ""] : meaningOf(state, null, sidecarParts);
}

/** @param newFrom who has just submitted the job; null if it was there before */
function meaningOf(
  state: JobState,
  newFrom: string | null,
  sidecarParts: readonly Part[] = [],
): readonly [EventKind | null, string] {
  switch (state.kind) {
    case "queued":
      if (newFrom !== null) return ["job.submitted", `was submitted by ${newFrom}`];
      return ["job.requeued", `waits again: ${state.because ?? "it is tried once more"}`];
    case "starting":
      return ["job.starting", `starts on ${placesOf(state.attempt, sidecarParts)}`];
    case "running":
      return ["job.running", `runs on ${placesOf(state.attempt, sidecarParts)}`];
    case "terminating":
      return [null, ""];
    case "succeeded":
      return ["job.succeeded", "succeeded"];
    case "failed":
      return ["job.failed", `failed: ${state.reason}`];
    case "cancelled":
      return ["job.cancelled", `was cancelled: ${state.reason}`];
  }
}

function placesOf({ parts, number }: Attempt, sidecarParts: readonly Part[]): string {
  const nodes = listNodes([...parts, ...sidecarParts]);
  const named = nodes.slice(0, NODES_NAMED_MAX);
  const more = nodes.length - named.length;
  const rest = more === 0 ? "" : ` and ${more} more`;
  return `${named.join(", ")}${rest}${number === 1 ? "" : `, attempt ${number}`}`;
}
