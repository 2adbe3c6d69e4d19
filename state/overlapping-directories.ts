import type { JobId } from "../model/ids.ts";
import { isOnSharedStorage } from "../model/job/shared-storage.ts";
import type { JobRecord } from "../model/job/job.ts";
import { maySeeSavesOf } from "../model/job/shared-directory.ts";
import type { State } from "./state.ts";
import { moveJob } from "./transition.ts";

/** Notes which attempts could take each other's saves for their marks, now that this job runs. That holds until they end. */
export function noteOverlaps(state: State, id: JobId): void {
  const job = state.liveJob(id);
  if (job === undefined || !isOnSharedStorage(job.spec)) return;
  const others = [...state.activeJobs()]
    .filter((other) => other.id !== id && other.state.kind !== "starting")
    .toSorted((one, other) => one.id - other.id);
  for (const other of others) if (maySeeSavesOf(other, job)) noteOverlap(state, other, id);
  const first = others.find((other) => maySeeSavesOf(job, other));
  if (first !== undefined) noteOverlap(state, job, first.id);
}

function noteOverlap(state: State, job: JobRecord, overlapsWith: JobId): void {
  const { state: current } = job;
  if (!("attempt" in current) || current.attempt.overlapsWith !== undefined) return;
  moveJob(state, { ...job, state: { ...current, attempt: { ...current.attempt, overlapsWith } } });
}
