import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { promisify } from "node:util";
import { hasSpace } from "../../artifacts/trees/block-store.ts";
import { systemPath } from "../../executor/processes/system-programs.ts";

const COUNT_MS_MAX = 30_000;

/** Whether the disk would still take a snapshot of the folder if the node's next job wrote as much meanwhile. */
export async function hasSpaceForSnapshot(folder: string): Promise<boolean> {
  if (!existsSync(folder)) return true;
  const options = { env: { PATH: systemPath }, timeout: COUNT_MS_MAX };
  const { stdout } = await promisify(execFile)("du", ["-skx", "--", folder], options);
  const wantedBytes = 2 * 1024 * Number.parseInt(stdout, 10);
  return hasSpace(await statfs(folder), wantedBytes);
}
