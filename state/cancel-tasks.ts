import { indexesOf } from "../model/index-set.ts";
import { memberId, type JobArray } from "../model/job/job-array.ts";
import { isLive } from "../model/job/job.ts";
import { letFollow } from "./dependencies.ts";
import type { State } from "./state.ts";

/**
 * Cancels the queued tasks that have a record of their own. The jobs that wait for the array follow once, at the end:
 * to follow each task down a chain of arrays would take long.
 */
export function cancelQueuedTasks(state: State, array: JobArray, endedAt: number, reason: string): void {
  for (const index of indexesOf(array.indexes)) {
    const task = state.jobs.get(memberId(array.id, index));
    if (isLive(task) && task.state.kind === "queued")
      state.putJob({ ...task, state: { kind: "cancelled", endedAt, reason } });
  }
  letFollow(state, array, endedAt);
}
