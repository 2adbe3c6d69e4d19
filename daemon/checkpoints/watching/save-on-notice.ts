import { basename } from "node:path";
import { mayBeSave } from "../../../transfer/save-names.ts";

/** Files are stamped by a clock that ticks at least every 10 ms (time(7)). */
export const TICK_MS = 10;

/** Whether a file's time stamp is from after the order to stop. Some file systems keep only whole seconds. Both are Unix ms. */
export function isAfterNotice(stampedAt: number, noticeAt: number): boolean {
  const resolutionMs = stampedAt % 1_000 === 0 ? 1_000 : TICK_MS;
  return stampedAt + resolutionMs > noticeAt;
}

/** When (Unix ms) a file other than a log was last written; 0 for never. */
export interface LastWrites {
  readonly anyAt: number;
  /** Without the files that were open at the order to stop. A handler that only exits flushes those of a save in progress. */
  readonly ofSaveAt: number;
  /** All that the last declared save had was written again after the order to stop. */
  readonly hasSavedAgain?: boolean;
}

/** @param openAtNotice as in `StopNotice` */
export function findLastWrites(
  files: Iterable<{ readonly path: string; readonly ctimeMs: number }>,
  openAtNotice: readonly string[],
): LastWrites {
  const open = new Set(openAtNotice);
  let [anyAt, ofSaveAt] = [0, 0];
  for (const { path, ctimeMs } of files) {
    if (!mayBeSave(path)) continue;
    anyAt = Math.max(anyAt, ctimeMs);
    if (!open.has(basename(path))) ofSaveAt = Math.max(ofSaveAt, ctimeMs);
  }
  return { anyAt, ofSaveAt };
}
