import { instantAfter } from "../../model/clock-jump.ts";
import type { ApplyResult } from "../../model/command.ts";
import type { JobId } from "../../model/ids.ts";
import { lastMemberId } from "../../model/job/job-array.ts";
import { REMOVED_AT_ONCE_MAX, type PurgeJobs } from "../../model/job/removal-command.ts";
import { APPLIED } from "../refusal.ts";
import type { StateView } from "../state-view.ts";
import type { State } from "../state.ts";
import { findMain } from "../components.ts";

/** A removed job's name and outcome stay for this long. */
export const PURGE_AFTER_MS = 30 * 86_400_000;

/** Null if no record is due. This reads every job. */
export function nextPurge(view: StateView, at: number): PurgeJobs | null {
  const jobs = [...findPurgeable(view, at).keys().take(REMOVED_AT_ONCE_MAX)];
  return jobs.length === 0 ? null : { kind: "purgeJobs", at, jobs };
}

export function purgeJobs(state: State, { jobs, at }: PurgeJobs): ApplyResult {
  const purgeable = findPurgeable(state, at);
  for (const id of jobs.flatMap((whole) => purgeable.get(whole) ?? [])) state.purge(id);
  return APPLIED;
}

/** A number without a record was purged, unless a restore or a recovery may have lost it. */
export function isPurged(view: StateView, id: JobId): boolean {
  return view.job(id) === undefined && id > (view.mesh?.jobFloor ?? Infinity) && id <= view.newestJob;
}

/** The records that go together, by their job, array or sweep. The newest stays, because the next number follows from it. */
function findPurgeable(view: StateView, at: number): ReadonlyMap<JobId, readonly JobId[]> {
  const found = new Map<JobId, JobId[]>();
  const arrays = [...view.arrays()].filter((array) => lastMemberId(array) < view.newestJob);
  const single = view.jobs
    .values()
    .filter(({ spec }) => (spec.member ?? spec.trial ?? spec.component?.main) === undefined);
  for (const { id, removed } of [...arrays, ...view.sweeps.values(), ...single])
    if (removed && id < view.newestJob && instantAfter(view, removed.at, PURGE_AFTER_MS) <= at)
      found.set(id, [id]);
  for (const job of view.jobs.values()) {
    const { id, spec, removed } = job;
    const whole = spec.member?.array ?? findMain(view, job).spec.trial?.sweep ?? spec.component?.main;
    if (whole === undefined) continue;
    if (removed === undefined || id === view.newestJob) found.delete(whole);
    else found.get(whole)?.push(id);
  }
  return found;
}
