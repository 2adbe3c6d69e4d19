import { activeAttempt, type JobRecord, type JobSummary, type Outcome } from "../model/job/job.ts";
import { listCheckpointWarnings } from "./checkpoint-warnings.ts";
import { networkWarning } from "./network-warning.ts";
import type { StateView } from "./state-view.ts";

/** The warnings that raise the event `job.warning`, each one line. */
export function listWarnings(view: Pick<StateView, "nodes">, job: JobRecord): readonly string[] {
  const attempt = activeAttempt(job);
  const ofNetwork = attempt === null ? undefined : networkWarning(view, attempt);
  const all = [...listCheckpointWarnings(view, job), ...listNodeWarnings(job), job.imageWarning, ofNetwork];
  return all.filter((warning) => warning !== undefined);
}

export function listNodeWarnings({ warnings = [] }: JobSummary): readonly string[] {
  return warnings.map(({ attempt, node, text }) => `attempt ${attempt} on ${node}: ${text}`);
}

/** A failed attempt may have looked for a table that it has got only under numbered names. */
export function withTableWarning({ warnings }: JobSummary, attempt: number, outcome: Outcome): Outcome {
  const warning = warnings?.find((one) => one.kind === "numberedTables" && one.attempt === attempt);
  return warning && outcome.kind === "fail"
    ? { ...outcome, reason: `${outcome.reason}; ${warning.text}` }
    : outcome;
}
