import { ApiError } from "../../client/api-error.ts";
import type { Job, JobFile, Mesh } from "../../client/client.ts";

/** Says which attempt a command shows, and how to see the others. Null for a job without others. */
export function describeOtherAttempts({ id, component, attempts }: Job, shown: number): string | null {
  const others = attempts.map(({ number }) => number).filter((number) => number !== shown);
  const newest = others.pop();
  if (newest === undefined) return null;
  const older = others.length === 0 ? "" : ` (or ${others.join(", ")})`;
  return `this is attempt ${shown} of job ${component?.label ?? id}; to see another, add --attempt ${newest}${older}`;
}

/**
 * The options with which `job files` finds a file that the shown attempt lacks: those of the newest other attempt that has
 * it, and that of the checkpoint.
 */
export async function findElsewhere(
  mesh: Mesh,
  job: Job,
  shown: number,
  hasWanted: (files: readonly JobFile[]) => boolean,
): Promise<readonly string[]> {
  const has = async (source: Parameters<Mesh["jobFiles"]>[1]): Promise<boolean> => {
    try {
      const { files } = await mesh.jobFiles(job.id, source);
      return hasWanted(files);
    } catch (error) {
      // The caller fails in any case, so a source that cannot be listed only goes unnamed.
      if (error instanceof ApiError) return false;
      throw error;
    }
  };
  const options: string[] = [];
  for (const { number } of job.attempts.toReversed()) {
    if (number === shown || !(await has({ attempt: number }))) continue;
    options.push(`--attempt ${number}`);
    break;
  }
  if (job.checkpoint !== null && (await has({ checkpoint: true }))) options.push("--checkpoint");
  return options;
}
