import type { Job, Sweep } from "../../client/client.ts";
import { facts, table } from "../../output/table.ts";
import { instant } from "../../output/times.ts";
import { parametersOf } from "../job/describe-job.ts";

/** The number of trials, and how many are in each state. */
export function describeProgress({ trials, trialsByState, stoppedEarly = 0, stopped }: Sweep): string {
  const { cancelled = 0 } = trialsByState;
  const counts = {
    ...trialsByState,
    cancelled: cancelled - stoppedEarly,
    "stopped early": stoppedEarly,
    [stopped === "" ? "to come" : "not started"]: Object.values(trialsByState).reduce(
      (left, count) => left - count,
      trials,
    ),
  };
  const states = Object.entries(counts).flatMap(([state, count]) => (count > 0 ? `${count} ${state}` : []));
  return [trials, ...states].join(", ");
}

export function describeSweep(sweep: Sweep, trials: readonly Job[]): string {
  const { id, metric, earlyStopping, bestJobId, heldBy } = sweep;
  const lines = {
    sweep: `${id} (${sweep.name})`,
    trials: describeProgress(sweep),
    "at once": String(sweep.atOnce),
    submitted: `${instant(sweep.submittedAtMs)} by ${sweep.submittedBy}`,
    metric: metric && `${metric.name} (${metric.goal})`,
    "early stopping":
      earlyStopping &&
      `first rung at step ${earlyStopping.firstRung}; the best 1 in ${earlyStopping.divisor} trials continue at each rung`,
    "best trial": bestJobId && `job ${bestJobId} (among succeeded trials)`,
    held: heldBy && `by ${heldBy}; to release it: gpumesh job release ${id}`,
    stopped: sweep.stopped,
    warning: sweep.warning,
  };
  const summary = facts(Object.entries(lines).flatMap(([name, text]) => (text ? [[name, text]] : [])));
  if (trials.length === 0) return summary;
  const titles = ["JOB", "STATE", ...(metric ? ["METRIC", "STEP"] : ["EXIT CODE"]), "PARAMETERS", "REASON"];
  const rows = trials.map((job) => [
    String(job.id),
    stateName(job),
    ...(metric ? [shownValue(job.trial), String(job.trial?.step ?? "")] : [String(job.exitCode)]),
    parametersOf(job),
    job.trial?.stoppedEarly ? "" : job.reason,
  ]);
  return `${summary}\n${table(titles, rows)}`;
}

export function describeRanking(trials: readonly Job[]): string {
  const rows = trials.map((job) => [
    shownValue(job.trial),
    String(job.id),
    stateName(job),
    String(job.trial?.step ?? ""),
    parametersOf(job),
  ]);
  return table(["METRIC", "JOB", "STATE", "STEP", "PARAMETERS"], rows);
}

/** The trial's value with at most six significant digits. */
export function shownValue(trial: Job["trial"]): string {
  return trial?.value === undefined ? "" : String(Number(Number(trial.value).toPrecision(6)));
}

function stateName({ state, trial }: Job): string {
  return trial?.stoppedEarly ? "stopped early" : state;
}
