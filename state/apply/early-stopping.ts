// Asynchronous successive halving (ASHA), as Optuna's SuccessiveHalvingPruner decides it.
import type { ApplyResult } from "../../model/command.ts";
import type { JobRecord } from "../../model/job/job.ts";
import type { NoteRungs } from "../../model/job/sweep-command.ts";
import { costOf, stepOfRung, type MetricReading } from "../../model/metrics/metric.ts";
import { settle, terminating, type ActiveState } from "../finish.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";

/** Enters a running trial's values at its new rungs, and stops it at the first one that it does not pass. */
export function noteRungs(state: State, command: NoteRungs): ApplyResult {
  const job = state.liveJob(command.job);
  if (job?.state.kind !== "running" || !reachesRung(job, command))
    return stale(`attempt ${command.attempt} of job ${command.job} has reached no new rung`);
  const { rungs, reason } = climb(state, job, command.reading);
  const next = { ...job, reading: { ...command.reading, rungs } };
  if (reason === null) settle(state, next, job.state, command.at);
  else {
    const ending = terminating(job.state, job.state.attempt, { kind: "cancel", reason });
    settle(state, { ...next, stoppedEarly: true }, ending, command.at);
  }
  return APPLIED;
}

/** Whether the command would change the state. */
export function reachesRung(job: JobRecord, { attempt, reading }: NoteRungs): boolean {
  if (job.state.kind !== "running" || job.state.attempt.number !== attempt) return false;
  return reading.rungs.length > (job.reading?.rungs.length ?? 0);
}

/**
 * The trial with the last reading of an attempt. Only a trial that has run to its end still enters values at rungs: it
 * was faster than its node's reports, and later trials compete with it.
 */
export function withFinalReading(
  state: State,
  job: JobRecord,
  current: ActiveState,
  reading: MetricReading,
): JobRecord {
  const hasFinished = current.kind === "terminating" && current.outcome.kind === "succeed";
  const rungs = hasFinished ? climb(state, job, reading).rungs : (job.reading?.rungs ?? []);
  return { ...job, reading: { ...job.reading, ...reading, rungs } };
}

/** The trial's values up to the rung at which it stops, and why it does; null if it goes on. */
function climb(
  state: State,
  job: JobRecord,
  reading: MetricReading,
): { readonly rungs: string[]; readonly reason: string | null } {
  const rungs = [...(job.reading?.rungs ?? [])];
  const { trial } = job.spec;
  if (trial?.metric === undefined || trial.earlyStopping === undefined) return { rungs, reason: null };
  const { sweep, metric, earlyStopping } = trial;
  for (const value of reading.rungs.slice(rungs.length)) {
    const rung = rungs.push(value) - 1;
    const stopped = `stopped early at step ${stepOfRung(earlyStopping, rung)}: ${metric.name}`;
    const cost = costOf(value, metric);
    if (cost === Infinity) return { rungs, reason: `${stopped} is ${value}` };
    const { better, others } = state.standingAtRung(sweep, rung, cost);
    if (better >= Math.max(1, Math.floor((others + 1) / earlyStopping.divisor)))
      return { rungs, reason: `${stopped} ${value} ranked ${better + 1} of ${others + 1}` };
  }
  return { rungs, reason: null };
}
