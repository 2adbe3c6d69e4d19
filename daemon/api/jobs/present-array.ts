import { formatIndexes, indexesOf, countIndexes } from "../../../model/index-set.ts";
import { memberId, type JobArray } from "../../../model/job/job-array.ts";
import { isTerminal, type JobSummary } from "../../../model/job/job.ts";
import type { Store } from "../../state-store/store.ts";
import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import { presentInvocation } from "./present-invocation.ts";
import { presentJob, presentRemoval, presentSpec } from "./present-job.ts";
import { listTaskWarnings, presentWarnings } from "./present-warnings.ts";
import { presentItems } from "./map-items.ts";
import { describeGroupExport } from "../../../scheduler/explain/export-status.ts";
import { warnArrayOfStop } from "../../../scheduler/explain/planned-stops.ts";
import { GROUP_STATES, stateOfArray } from "../../../state/array-outcome.ts";
import { defined } from "../../../model/defined.ts";
import { asSeenBy } from "../../../model/secrets/values-of-others.ts";
import type { Principal } from "../../../model/users/principal.ts";

type StateView = ReturnType<Store["view"]>;

/** The array as users see it, as `presentJob` does for a job. If no member runs, the next one gives the reason. */
export function presentArray(view: StateView, array: JobArray, now: number, withoutSpec = false): Job {
  const state = stateOfArray(view, array);
  const counts = view.memberCounts(array);
  const next = state === "queued" ? nextOf(view, array) : undefined;
  const waits = next === undefined ? null : presentJob(view, next, now, true);
  const ofTasks = isTerminal({ kind: state })
    ? listTaskWarnings(view, array)
    : [warnArrayOfStop(view, array.id, now)];
  return {
    id: array.id,
    name: array.spec.name,
    workspace: array.spec.workspace,
    experiment: array.spec.experiment,
    pool: array.spec.pool,
    priority: String(array.spec.priority),
    nodeCount: array.spec.nodeCount,
    state,
    submittedAtMs: array.submittedAt,
    submittedBy: array.submittedBy,
    startedAtMs: 0,
    endedAtMs: 0,
    exitCode: state === "failed" ? 1 : 0,
    reason:
      describeTaskStates(view, array) +
      (waits === null || waits.reason === "" ? "" : `; next task: ${waits.reason}`) +
      (array.cancelled === null ? "" : `; ${array.cancelled.reason}`) +
      (array.tally?.failed
        ? `; ${array.tally.failed} ${array.tally.failed === 1 ? "item" : "items"} failed`
        : ""),
    wait: waits?.wait ?? null,
    attempts: [],
    ...(!withoutSpec && presentSpec(array.spec)),
    toolkit: array.removed === undefined ? array.spec.toolkit.kind : "",
    invocation: presentInvocation(array),
    ...presentRemoval(array),
    ...presentWarnings(array.imageWarning, ...ofTasks),
    ...defined({ export: describeGroupExport(view, array.id) }),
    ...(next?.held && { heldBy: next.held.by }),
    ...(isHeld(view, array, next) && { displayState: "held" }),
    array: {
      indexes: formatIndexes(array.indexes),
      members: countIndexes(array.indexes),
      atOnce: array.atOnce ?? 0,
      membersByState: Object.fromEntries(counts),
      ...presentItems(array, state),
    },
  };
}

/** Whether all tasks that wait are held, of which `next` is the first. */
function isHeld(view: StateView, { id, indexes }: JobArray, next: JobSummary | undefined): boolean {
  if (next?.held === undefined) return false;
  return indexesOf(indexes)
    .map((index) => view.job(memberId(id, index)))
    .every((task) => task?.state.kind !== "queued" || task.held !== undefined);
}

/** For example `2 running, 5 queued`. */
export function describeTaskStates(view: StateView, array: JobArray): string {
  const counts = view.memberCounts(array);
  const states = GROUP_STATES.filter((kind) => counts.has(kind));
  return states.map((kind) => `${counts.get(kind)} ${kind}`).join(", ");
}

/** The tasks without a record of their own: one entry for each hold, for each set of skipped tasks, and for the rest. */
export function presentFolded(
  view: StateView,
  { id, together, holds = [], skipped = [] }: JobArray,
  isListed: (task: JobSummary) => boolean,
  now: number,
  user: Principal,
): Job[] {
  const held = holds.map(({ indexes }) => [...indexesOf(indexes)]);
  const allHeld = new Set(held.flat());
  const rest = [...indexesOf(together)].filter((index) => !allHeld.has(index));
  return [rest, ...held, ...skipped.map(({ indexes }) => [...indexesOf(indexes)])].flatMap((indexes) => {
    const first = indexes[0] === undefined ? undefined : view.job(memberId(id, indexes[0]));
    if (first === undefined || !isListed(first)) return [];
    const job = presentJob(view, asSeenBy(user, first), now);
    return [{ ...job, member: { ...job.member, folded: { indexes } } }];
  });
}

/** The first queued array task. */
export function nextOf(view: StateView, { id, indexes }: JobArray): JobSummary | undefined {
  return indexesOf(indexes)
    .map((index) => view.job(memberId(id, index)))
    .find((member) => member?.state.kind === "queued");
}
