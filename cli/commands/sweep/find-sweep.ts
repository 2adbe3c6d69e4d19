import type { Job, Mesh, Sweep } from "../../client/client.ts";
import { jobNumber } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";

export const SWEEP_ARGUMENT = ["<id>", "the sweep's number or name"] as const;

/** The number of the sweep that a word names: `12`, or the name of the caller's newest sweep of that name. */
export async function sweepNamed(mesh: Mesh, word = ""): Promise<number> {
  if (/^\d*$/.test(word)) return jobNumber(word);
  const named = (await mesh.sweeps()).sweeps.filter(({ name }) => name === word);
  const own = named.find(({ submittedBy }) => submittedBy === mesh.user);
  if (own !== undefined) return own.id;
  const [other] = named;
  const next = other
    ? `sweep ${other.id} of ${other.submittedBy} has that name`
    : "to see all: gpumesh sweep list";
  throw new CliError(`you have no sweep named ${word}; ${next}`, EXIT.failed);
}

/** The jobs of the sweep's ranking, with the values that were ranked. Asks only for those that are not `known`. */
export async function rankedJobs(
  mesh: Mesh,
  { ranking }: Sweep,
  known: readonly Job[],
): Promise<readonly Job[]> {
  const byId = new Map(known.map((job) => [job.id, job]));
  const jobs: Job[] = [];
  for (const { jobId, trial } of ranking)
    jobs.push({ ...(byId.get(jobId) ?? (await mesh.job(jobId))), trial });
  return jobs;
}

/** The ranked trials, the best first, and then the others of `newest`. */
export async function bestFirst(mesh: Mesh, sweep: Sweep, newest: readonly Job[]): Promise<readonly Job[]> {
  const ranked = new Set(sweep.ranking.map(({ jobId }) => jobId));
  return [...(await rankedJobs(mesh, sweep, newest)), ...newest.filter(({ id }) => !ranked.has(id))];
}
