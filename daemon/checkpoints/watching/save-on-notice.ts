import { basename } from "node:path";
import { mayBeSave } from "../../../transfer/save-names.ts";

/** Files are stamped by a clock that ticks at least every 10 ms (time(7)). */
const TICK_MS = 10;

/** Whether a file's time stamp is from after the order to stop. Some file systems keep only whole seconds. Both are Unix ms. */
export function isAfterNotice(stampedAt: number, noticeAt: number): boolean {
  const resolutionMs = stampedAt % 1_000 === 0 ? 1_000 : TICK_MS;
  return stampedAt + resolutionMs > noticeAt;
}

/**
 * Whether a write to this file after the order to stop shows a save. A handler that only exits flushes the files of a save in progress.
 *
 * @param openAtNotice the names of the files that were open for writing at that order
 */
export function showsSave(path: string, openAtNotice: readonly string[]): boolean {
  return mayBeSave(path) && !openAtNotice.includes(basename(path));
}
