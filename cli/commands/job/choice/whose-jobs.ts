import { note, type Cli } from "../../../cli.ts";
import type { Mesh } from "../../../client/client.ts";
import { matchUser } from "../../../client/user-filter.ts";

interface OfUser {
  readonly user: string;
}

/** Of the jobs that a filter has found, keeps those of `--user`. Without that option, says whose jobs are left alone. */
export function keepJobsOfUser<Found extends OfUser>(
  cli: Cli,
  mesh: Mesh,
  found: readonly Found[],
  user: string | undefined,
): readonly Found[] {
  const isChosen = matchUser(mesh.user, user);
  const others = found.filter((job) => !isChosen(job.user));
  if (user === undefined && others.length > 0)
    note(
      cli,
      `Only your own jobs are chosen. This leaves ${describeJobs(mesh, others)}; to choose those: --user NAME, or --user all`,
    );
  return found.filter((job) => isChosen(job.user));
}

/** Such as `5 jobs (3 of ann, 2 of bob)`; without names if all are the caller's. */
export function describeJobs(mesh: Mesh, jobs: readonly OfUser[]): string {
  const all = jobs.length === 1 ? "1 job" : `${jobs.length} jobs`;
  if (jobs.every(({ user }) => user === mesh.user)) return all;
  const counts = [...Map.groupBy(jobs, ({ user }) => user)].map(
    ([user, { length }]) => `${length} of ${user}`,
  );
  return counts.length === 1 ? `${all} of ${jobs[0]?.user}` : `${all} (${counts.join(", ")})`;
}
