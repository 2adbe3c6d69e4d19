import { constants } from "node:fs";
import { join } from "node:path";
import { RANK_MARK_NAME } from "../../../launch/layout.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { isUnderMpirun } from "../../../model/job/ranks.ts";
import { openOutput } from "../../artifacts/logs/output-file.ts";

/**
 * True if mpirun should start ranks of this part, and none has begun. Each writes a line into a mark (launch/mpi.ts,
 * `rankScript`). A mark that cannot be read proves nothing: the job may have put anything there. Ask only when no process
 * of the part is left.
 *
 * @param owner the uid of the part's user; null for the daemon's own
 */
export async function hasNoRankBegun(
  spec: JobSpec,
  attemptDir: string,
  owner: number | null,
): Promise<boolean> {
  if (!isUnderMpirun(spec)) return false;
  const mark = await openOutput(join(attemptDir, RANK_MARK_NAME), owner, constants.O_RDONLY).catch(
    () => null,
  );
  if (mark === null) return false;
  try {
    return (await mark.facts()).size === 0;
  } catch {
    return false;
  } finally {
    await mark.close().catch(() => undefined);
  }
}
