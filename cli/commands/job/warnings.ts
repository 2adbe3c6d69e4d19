import type { Job } from "../../client/client.ts";

/** The job's warnings, each one line. */
export function listWarnings(job: Job): readonly string[] {
  return (job.warning ?? "").split("\n").filter(Boolean);
}

/** The lines that a command prints while it waits for the job. */
export function describeWarnings(job: Job): readonly string[] {
  return listWarnings(job).map((text) => `warning: job ${job.id}: ${text}`);
}
