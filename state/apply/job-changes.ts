import type { ApplyResult } from "../../model/command.ts";
import { indexesOf, indexSet } from "../../model/index-set.ts";
import { withoutReservation } from "../../model/job/alternatives.ts";
import { holdsWithout, withHolds, type JobArray } from "../../model/job/job-array.ts";
import { isByOperator, REPORT_HOLD, type ChangeJob, type JobHold } from "../../model/job/job-change.ts";
import { isLive, type JobRecord } from "../../model/job/job.ts";
import { listUnreported, mayLackCheckpoint } from "../artifacts/awaited-reports.ts";
import { findTarget, hasWaitingTasks, holdBy, isOpen, type Target } from "../change-target.ts";
import { once } from "../once.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { State } from "../state.ts";
import { moveJob } from "../transition.ts";
import { requeue } from "./job-requeue.ts";
import { updateJobs } from "./job-update.ts";
import { whyNotWhole } from "../components.ts";
import { isSidecar } from "../../model/job/components.ts";

/** Changes all of the target, or nothing. */
export function changeJob(state: State, command: ChangeJob): ApplyResult {
  return once(state, command.requestId, () => {
    const target = findTarget(state, command.job);
    if (target === null) return refused("not-found", `there is no job ${command.job}`);
    const ofPart = whyNotWhole(state.jobs.get(command.job));
    if (ofPart !== null) return refused("impossible", ofPart);
    const { change } = command;
    if (change.kind === "requeue") return requeue(state, command, target, change);
    if (target.jobs.length === 0 && (target.array ?? target.sweep) === undefined)
      return refused("impossible", `job ${command.job} has ended`);
    switch (change.kind) {
      case "update":
        return updateJobs(state, command, target, change);
      case "hold":
        return hold(state, command, target);
      case "release":
        return replaceHolds(state, command, target, null);
    }
  });
}

/** Holds all unended work of the mesh. Earlier holds stay. */
export function holdEverything(state: State, held: JobHold): void {
  for (const job of state.jobs.values())
    if (isLive(job) && !isSidecar(job) && (job.held === undefined || job.held.by === REPORT_HOLD.by))
      setJobHold(state, job, held);
  for (const array of [...state.arrays()].filter(hasWaitingTasks)) {
    const { holds = [], together } = array;
    const taken = new Set(holds.flatMap(({ indexes }) => [...indexesOf(indexes)]));
    const indexes = indexSet(indexesOf(together).filter((index) => !taken.has(index)));
    state.putArray(withHolds(array, [...holds, { held, indexes }]));
  }
  for (const sweep of state.sweeps.values()) if (isOpen(sweep)) state.putSweep({ held, ...sweep });
}

/** Running tasks of an array or a sweep go on, and wait if they are requeued. */
function hold(state: State, command: ChangeJob, target: Target): ApplyResult {
  const { job: id } = command;
  const kind = state.job(id)?.state.kind;
  if (kind === "starting" || kind === "running")
    return refused("impossible", `job ${id} is already ${kind}; to cancel it: gpumesh job cancel ${id}`);
  return replaceHolds(state, command, target, holdBy(state, command, target));
}

function replaceHolds(
  state: State,
  command: ChangeJob,
  { jobs, array, sweep }: Target,
  held: JobHold | null,
): ApplyResult {
  const locked = [...jobs, ...(array?.holds ?? []), sweep].find((one) => one?.held?.byOperator)?.held;
  if (locked !== undefined && !isByOperator(state.mesh, command))
    return refused(
      "not-permitted",
      `job ${command.job} is held by ${locked.by}; ask an operator to release it`,
    );
  const areReportsOwed = held === null && listUnreported(state).awaited.length > 0;
  for (const job of jobs) {
    const mustWait =
      areReportsOwed && job.held !== undefined && state.jobs.has(job.id) && mayLackCheckpoint(state, job);
    setJobHold(state, job, mustWait ? REPORT_HOLD : held);
  }
  if (array !== undefined) state.putArray(withHolds(array, held ? [{ held, indexes: array.together }] : []));
  if (sweep !== undefined) {
    const { held: _, ...released } = sweep;
    state.putSweep({ ...released, ...(held && { held }) });
  }
  return APPLIED;
}

function setJobHold(state: State, before: JobRecord, held: JobHold | null): void {
  const { held: _, ...job } = before;
  const { member } = job.spec;
  const array = member === undefined || state.jobs.has(job.id) ? undefined : state.array(member.array);
  // A record of its own would count against the array's limit on running tasks.
  if (member !== undefined && array !== undefined) state.putArray(withTaskHold(array, member.index, held));
  else moveJob(state, held === null ? job : { ...withoutReservation(job), held });
}

function withTaskHold(array: JobArray, index: number, held: JobHold | null): JobArray {
  const holds = holdsWithout(array, index);
  if (held === null) return withHolds(array, holds);
  const same = holds.find((one) => one.held.by === held.by && one.held.byOperator === held.byOperator);
  const indexes = indexSet([...indexesOf(same?.indexes ?? []), index].toSorted((a, b) => a - b));
  return withHolds(array, [...holds.filter((one) => one !== same), { held, indexes }]);
}
