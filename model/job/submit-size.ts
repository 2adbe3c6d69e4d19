const JOBS_MAX = 1_000;

/** Of job files (UTF-8) in one call. With the rest of the request they stay below `MESSAGE_BYTES_MAX`. */
const MIB_MAX = 3;

/** Why one call cannot submit all these jobs; null if it can. Clients check too, because the wire refuses without a reason. */
export function whySubmitIsTooLarge(jobs: readonly { readonly jobFile: string }[]): string | null {
  const cure = "submit them in parts, and name the jobs of an earlier part by their numbers";
  if (jobs.length > JOBS_MAX)
    return `too many jobs (${jobs.length}): one submit takes at most ${JOBS_MAX}; ${cure}`;
  const encoder = new TextEncoder();
  const mib = jobs.reduce((sum, { jobFile }) => sum + encoder.encode(jobFile).length, 0) / 2 ** 20;
  if (mib <= MIB_MAX) return null;
  const size = (Math.ceil(mib * 10) / 10).toFixed(1);
  return `the job files total ${size} MiB, with their options and variables: one submit takes at most ${MIB_MAX} MiB; ${cure}`;
}
