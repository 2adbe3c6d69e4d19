import * as fs from "node:fs";
import { basename, dirname, join } from "node:path";
import { readBootId } from "../../executor/boot-clock.ts";
import { isOfEarlierBoot } from "../earlier-boot.ts";

/**
 * An empty, durable file in the folder of an attempt whose node rebooted before the attempt's files were synced. It is
 * among the results, so their copies have it too.
 */
export const REBOOT_MARK = "usage/.rebooted";

/** @param attemptDir the attempt's folder, or its copy */
export function hasRebootMark(attemptDir: string): boolean {
  return fs.existsSync(join(attemptDir, REBOOT_MARK));
}

/** For an attempt that has not stopped, before a new daemon changes its folder. Follows no link that the job has made. */
export function markIfRebooted(attemptDir: string, owner: number | null, startedInBoot?: string): void {
  if (hasRebootMark(attemptDir) || !hasRebooted(attemptDir, startedInBoot)) return;
  const path = join(attemptDir, REBOOT_MARK);
  // The cut may have taken the folders too. Without them, the logs would count as expired.
  for (const lost of [attemptDir, join(attemptDir, "logs"), dirname(path)].filter(
    (one) => !fs.existsSync(one),
  )) {
    fs.mkdirSync(lost, { mode: 0o700 });
    if (owner !== null) fs.lchownSync(lost, owner, -1);
  }
  const folder = fs.openSync(dirname(path), fs.constants.O_DIRECTORY | fs.constants.O_NOFOLLOW);
  try {
    const mark = `/proc/self/fd/${folder}/${basename(path)}`;
    fs.closeSync(fs.openSync(mark, "wx"));
    if (owner !== null) fs.lchownSync(mark, owner, -1);
    fs.fsyncSync(folder);
  } finally {
    fs.closeSync(folder);
  }
}

/** A step of the clock can mislead a time stamp, so that serves only where the boot is unknown. */
function hasRebooted(attemptDir: string, startedInBoot: string | undefined): boolean {
  if (startedInBoot !== undefined) return startedInBoot !== readBootId();
  return fs.existsSync(attemptDir) && isOfEarlierBoot(fs.statSync(attemptDir).ctimeMs);
}
