import type { JobSpec } from "./job.ts";

/** The secret that holds a job's stdin. Input may contain a token, so only the job's user sees it. */
export const INPUT_SECRET = "GPUMESH_STDIN";

export function hasInput({ secrets = [] }: Pick<JobSpec, "secrets">): boolean {
  return secrets.some(({ name }) => name === INPUT_SECRET);
}
