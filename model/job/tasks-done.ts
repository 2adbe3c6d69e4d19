import type { Attempt, JobRecord } from "./job.ts";
import { partHasTasks } from "./ranks.ts";

export function allTasksDone(job: Pick<JobRecord, "spec">, attempt: Attempt): boolean {
  return attempt.parts.every(
    ({ progress }, index) =>
      !partHasTasks(job.spec, index) || progress.kind === "exited" || progress.kind === "stopped",
  );
}
