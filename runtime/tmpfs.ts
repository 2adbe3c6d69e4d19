import { statfsSync } from "node:fs";

/** TMPFS_MAGIC of statfs(2). */
const TMPFS = 0x01021994;

export function isOnTmpfs(path: string): boolean {
  return statfsSync(path).type === TMPFS;
}
