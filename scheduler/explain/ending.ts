import { isLive, type JobSummary } from "../../model/job/job.ts";
import { isGone } from "../../state/finish.ts";

interface Ending {
  /** No process is left that `job cancel --now` could end. */
  readonly onlyReplicates: boolean;
  /** Follows the job as its subject. */
  readonly text: string;
}

/** Null unless the job has succeeded or failed for good, and has not ended yet. */
export function explainEnding(job: JobSummary | undefined): Ending | null {
  if (!isLive(job) || job.state.kind !== "terminating") return null;
  const { outcome, attempt } = job.state;
  if (outcome.kind !== "succeed" && outcome.kind !== "fail") return null;
  const onlyReplicates = attempt.parts.every((part) => isGone(part) || part.releasedAt !== undefined);
  const result = outcome.kind === "succeed" ? "succeeded" : "failed";
  const rest = onlyReplicates
    ? "only replicates its last checkpoint"
    : "ends once its processes are gone and its files are stored";
  return { onlyReplicates, text: `has already ${result}, and ${rest}` };
}
