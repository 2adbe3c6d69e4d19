import { uptime } from "node:os";

/** Whether the machine has booted since this time stamp of a file (Unix ms). A power cut may then have damaged the file. */
export function isOfEarlierBoot(changedAtMs: number): boolean {
  return changedAtMs < Date.now() - uptime() * 1_000;
}
