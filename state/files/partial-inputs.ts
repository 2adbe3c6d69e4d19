import { indexSet } from "../../model/index-set.ts";
import type { JobInput } from "../../model/job/inputs.ts";
import type { JobSummary } from "../../model/job/job.ts";

/**
 * Tells of which earlier arrays and sweeps a job has got only some tasks.
 *
 * @param earlier the jobs of each input before its own
 * @param got the numbers of the jobs in its chain
 */
export function describePartialInputs(
  { spec: { member } }: JobSummary,
  earlier: readonly (readonly JobSummary[])[],
  got: ReadonlySet<number>,
): Pick<JobInput, "gotByTask" | "missedTasks"> {
  const [positions, missed]: [number[], number[]] = [[], []];
  for (const [position, jobs] of earlier.entries()) {
    const had = jobs.filter(({ id }) => got.has(id));
    if (had.length === 0 || had.length === jobs.length) continue;
    if (member && had.every(({ spec }) => spec.member?.index === member.index)) positions.push(position);
    else missed.push(...jobs.flatMap(({ id }) => (got.has(id) ? [] : id)));
  }
  return {
    ...(positions.length > 0 && { gotByTask: indexSet(positions) }),
    ...(missed.length > 0 && { missedTasks: indexSet(missed.toSorted((a, b) => a - b)) }),
  };
}
