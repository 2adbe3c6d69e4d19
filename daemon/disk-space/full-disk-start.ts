import { hasErrorCode } from "../../runtime/errors.ts";
import { SetupError } from "../setup/data-folder.ts";
import type { DiskWatch } from "./disk-watch.ts";

/**
 * Runs a step of the daemon's start. If a disk has filled since the start began, this releases a piece of that disk's
 * reserve and runs the step once more.
 *
 * @param step must be safe to repeat after a failure
 */
export async function withReserve<T>(disks: readonly DiskWatch[], step: () => T | Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (error) {
    if (!hasErrorCode(error, "ENOSPC")) throw error;
    for (const disk of disks) disk.makeSpaceToStart();
    return step();
  }
}

/** Names the disk if a full one has failed the start: Node's error for a write has no path. Returns other errors as they are. */
export function explainFullDisk(disks: readonly DiskWatch[], error: unknown): unknown {
  const full = hasErrorCode(error, "ENOSPC") ? disks.find((disk) => !disk.hasSpace()) : undefined;
  if (full === undefined) return error;
  return new SetupError(
    `the daemon cannot start, because the disk of ${full.folder} is full. Delete files on that disk or enlarge it, then start the daemon again`,
  );
}
