import type { Used } from "../model/job/day-sums.ts";
import { isDeclared } from "../model/job/declared-saves.ts";
import type { JobRecord, PastAttempt } from "../model/job/job.ts";
import { span } from "../model/text/span.ts";
import { partToBlame } from "./outcome.ts";
import { countAllAsLost } from "./preemption-sums.ts";

/**
 * The job once it is known that its attempt has not read the restored checkpoint: the work of all earlier attempts counts as lost.
 * An attempt that has failed loses nothing, because the next one gets the same checkpoint. Safe to repeat.
 */
export function withEarlierWorkLost(job: JobRecord): JobRecord {
  const { state, used } = job;
  if (!("attempt" in state) || state.attempt.from === undefined) return job;
  if (state.kind === "terminating" && partToBlame(job, state.attempt, state.outcome) !== undefined)
    return job;
  const { from } = state.attempt;
  const guarded = isDeclared(from) ? { ...job, ignoresCheckpoint: true as const } : job;
  if (used === undefined) return guarded;
  const { startedAt = 0, savedAt = startedAt } = state.kind === "running" ? state : {};
  return {
    ...guarded,
    ...countAllAsLost(job),
    used: withAllRepeated(used),
    lostRunMs: used.runSeconds * 1_000,
    savedRunMs: Math.max(0, savedAt - startedAt),
    history: job.history.map(withCorrectedLoss),
  };
}

function withAllRepeated(used: Used): Used {
  const { goodput } = used;
  if (goodput === undefined) return used;
  const repeatedMs = goodput.repeatedMs + goodput.usefulMs;
  return { ...used, goodput: { ...goodput, repeatedMs, usefulMs: 0, usefulCost: 0 } };
}

/** Replaces the part of the reason that `withLoss` has added. */
function withCorrectedLoss(past: PastAttempt): PastAttempt {
  const { outcome, startedAt, endedAt } = past;
  if (startedAt === null || outcome.kind !== "retry" || outcome.cause.kind !== "preemption") return past;
  const [cause] = outcome.reason.split("; ", 1);
  const loss = `all ${span(endedAt - startedAt)} of its work was lost, because the program did not read its checkpoint`;
  return { ...past, outcome: { ...outcome, reason: `${cause}; ${loss}` } };
}
