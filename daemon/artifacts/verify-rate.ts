import { setTimeout as sleep } from "node:timers/promises";

export const VERIFY_BYTES_PER_MS = 20_000;

/** The pause after verifying so many bytes, which leaves the disk to jobs. */
export function pauseAfterVerifying(bytes: number, signal: AbortSignal): Promise<void> {
  return sleep(bytes / VERIFY_BYTES_PER_MS, undefined, { signal });
}
