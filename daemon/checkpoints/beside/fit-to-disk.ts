import type { StatsFs } from "node:fs";
import { keptFreeBytes } from "../../artifacts/trees/block-store.ts";
import type { Scanned } from "../../artifacts/trees/scan-folder.ts";
import { isBeside } from "./beside-paths.ts";

/**
 * The files beside the directory that a snapshot leaves out, the largest first. The job and its saves need the disk more, so the
 * stored ones never take more of it than stays free.
 *
 * @param unstored all files that the snapshot has yet to store
 */
export function findTooLarge(
  listing: readonly Scanned[],
  unstored: readonly Scanned[],
  disk: StatsFs,
): ReadonlySet<Scanned> {
  const files = listing.filter(({ kind, path }) => kind === "file" && isBeside(path));
  const freeBytes = disk.bavail * disk.bsize - keptFreeBytes(disk) - sumSizes(unstored);
  let excess = sumSizes(files) - freeBytes;
  const left = new Set<Scanned>();
  for (const file of excess > 0 ? files.toSorted((a, b) => b.size - a.size) : []) {
    if (excess <= 0 || file.size === 0) break;
    left.add(file);
    excess -= 2 * file.size;
  }
  return left;
}

function sumSizes(files: readonly Scanned[]): number {
  return files.reduce((sum, { size }) => sum + size, 0);
}
