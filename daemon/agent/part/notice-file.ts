import { constants } from "node:fs";
import { openOutput } from "../../artifacts/logs/output-file.ts";

/** Ten digits, until the year 2286. */
const BYTES = 11;

/**
 * Writes an instant into a file that the job looks at, as Unix seconds. Of several, the earliest stays. The file was made
 * for the job, which may have done anything with it since. So a file that cannot be written is no fault.
 *
 * @param owner the uid of the part's user; null for the daemon's own
 */
export async function writeNoticeFile(path: string, owner: number | null, atMs: number): Promise<void> {
  const file = await openOutput(path, owner, constants.O_RDWR).catch(() => null);
  if (file === null) return;
  try {
    const seconds = Math.floor(atMs / 1_000);
    const told = Number((await file.read(0, BYTES)).toString("latin1").trim() || Infinity);
    if (!(told <= seconds)) await file.write(0, Buffer.from(`${seconds}\n`));
  } catch {
    // The job has SIGTERM too.
  } finally {
    await file.close().catch(() => undefined);
  }
}
