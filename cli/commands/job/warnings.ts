import type { Job } from "../../client/client.ts";

/** The job's warnings, each one line. Daemons up to 0.6.0 report them only in separate fields. */
export function listWarnings(job: Job): readonly string[] {
  const separate = [
    job.checkpoint?.problem,
    job.invocation?.imageWarning,
    job.attempts.at(-1)?.networkWarning,
    job.filesAtRisk,
    job.idleWarning,
  ];
  return (job.warning ?? separate.join("\n")).split("\n").filter(Boolean);
}

/** The lines that a command prints while it waits for the job. */
export function describeWarnings(job: Job): readonly string[] {
  return listWarnings(job).map((text) => `warning: job ${job.id}: ${text}`);
}
