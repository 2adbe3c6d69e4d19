import type { ApplyResult } from "../../model/command.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { READY_TIMEOUT_DEFAULT, type NoteReadiness } from "../../model/job/server.ts";
import { OVERDUE_EXIT_CODE } from "../../model/job/time-limits.ts";
import { letFollow } from "../dependencies.ts";
import { settle, terminating } from "../finish.ts";
import { ownFailure } from "../outcome.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";
import { moveJob } from "../transition.ts";
import { inComponent } from "../../model/job/components.ts";

/** Decides once for each attempt. A server that is not ready in time has failed, and is retried like any other job. */
export function noteReadiness(state: State, { at, job: id, attempt, failure }: NoteReadiness): ApplyResult {
  const job = state.liveJob(id);
  if (job?.state.kind !== "running" || job.state.attempt.number !== attempt)
    return stale(`attempt ${attempt} of job ${id} does not run`);
  const [first] = job.state.attempt.parts;
  if (job.spec.ready === undefined || job.state.readyAt !== undefined || first === undefined)
    return stale(`job ${id} awaits no readiness check`);
  if (failure === undefined) {
    const ready: JobRecord = { ...job, state: { ...job.state, readyAt: at } };
    moveJob(state, ready);
    letFollow(state, ready, at);
    return APPLIED;
  }
  const exit = { command: "ready", code: OVERDUE_EXIT_CODE, endedBy: "itself", reason: null } as const;
  const outcome = ownFailure(job, first.node, [exit]);
  if (outcome === null) throw new Error(`exit code ${exit.code} is a failure`);
  const limit = job.spec.readyTimeout ?? READY_TIMEOUT_DEFAULT;
  const reason = inComponent(
    job,
    `it was not ready within ${limit} (--ready-timeout) on node ${first.node}: ${failure}`,
  );
  settle(state, job, terminating(job.state, job.state.attempt, { ...outcome, reason }), at);
  return APPLIED;
}
