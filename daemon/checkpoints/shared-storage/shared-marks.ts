/** Named marks on shared storage. The gang's first node finds them, and all nodes check them before a stop. */
import { basename } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { NamedMarkCheck__Output } from "../../../proto/gen/gpumesh/v1/NamedMarkCheck.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import { AT_MARK_MS, UNSAVED_MS_MAX } from "../../../model/job/declared-saves.ts";
import { canRerun } from "../../../model/job/rerun-line.ts";
import { shownPath } from "../../../transfer/manifest.ts";
import type { NamedMark } from "../../agent/part/checkpoint-watch.ts";
import type { CheckpointLocation } from "../../agent/part/job-storage.ts";
import { isByproduct, NamedMarks, staysOpen, type Listed } from "../watching/named-marks.ts";
import { listChangingDirectory } from "./shared-changes.ts";
import { findOpenForWriting } from "../watching/writers.ts";

export const LOOK_EVERY_MS = 1_000;
/** Listings take at most this share of the time. */
export const LOOK_SHARE = 0.05;
const FAILURES_UNREPORTED = 10;
/** A node names one file more than this, so status files cannot hide a change of another file. */
const STATUS_FILES_MAX = 255;

export interface MarkListener {
  readonly onMark: (mark: NamedMark) => void;
  readonly warn: (text: string) => Promise<void>;
}

/** Lists the directory until the signal aborts, and then rejects. Warns at most once. */
export async function followNamedMarks(
  place: CheckpointLocation,
  pattern: string,
  { onMark, warn }: MarkListener,
  signal: AbortSignal,
): Promise<never> {
  const marks = new NamedMarks(pattern, canRerun(place.entry.spec) ? place.entry.job : undefined);
  let match = { stamp: 0, seenAt: 0, unseenAt: 0 };
  let listedAt = Date.now();
  let reportedStamp = 0;
  let failures = 0;
  let warned: Promise<void> | undefined;

  /** Returns a warning; empty for none. */
  const look = async (): Promise<string> => {
    const [unseenAt, begunAt] = [listedAt, Date.now()];
    const listing = await listChangingDirectory(place, signal);
    listedAt = begunAt;
    failures = 0;
    marks.take(new Map(listing.map((entry) => [entry.path, entry])), performance.now(), place.pids());
    const { matchedAt, followedAt, isPassed, quietMs, quietMsNeeded, warning } = marks.observe();
    if (matchedAt !== match.stamp) match = { stamp: matchedAt, seenAt: Date.now(), unseenAt };
    const stamp = Math.max(matchedAt, followedAt);
    // A file that follows renews the mark, but does not save the work since the match.
    if (stamp === reportedStamp || Date.now() - match.seenAt > UNSAVED_MS_MAX) return warning;
    if (isPassed || Math.min(quietMs, place.runningMs()) < quietMsNeeded) return warning;
    reportedStamp = stamp;
    const saved = listing.filter(({ path }) => !isByproduct(path, pattern) && !marks.isBusy(path));
    onMark({
      // The leader needs the other half for the stop.
      at: Math.max(match.seenAt, Date.now() - AT_MARK_MS / 2),
      unsavedFrom: match.unseenAt,
      savedAt: saved.reduce((at, { kind, ctimeMs }) => (kind === "folder" ? at : Math.max(at, ctimeMs)), 0),
      path: shownPath(marks.match?.path ?? ""),
      namedBytes: marks.match?.size ?? 0,
      paths: new Set(saved.map(({ path }) => path)),
      statusPaths: marks.statusPaths.slice(0, STATUS_FILES_MAX).map((path) => shownPath(path)),
    });
    return warning;
  };

  for (;;) {
    const beganMs = performance.now();
    const warning = await look().catch((error: unknown) =>
      ++failures > FAILURES_UNREPORTED ? `cannot look for --checkpoint-mark: ${errorMessage(error)}` : "",
    );
    const tookMs = performance.now() - beganMs;
    if (warning !== "") await (warned ??= warn(warning));
    await sleep(Math.max(LOOK_EVERY_MS, tookMs / LOOK_SHARE), undefined, { signal });
  }
}

/** @param mark null on all nodes but the first */
export function checkNamedMark(
  listing: readonly Listed[],
  pattern: string,
  mark: NamedMark | null,
  pids: readonly number[],
): NamedMarkCheck__Output {
  const entries = listing.filter(({ path }) => path !== "" && !isByproduct(path, pattern));
  const files = entries.filter(({ kind }) => kind !== "folder");
  const newest = files.toSorted((a, b) => b.ctimeMs - a.ctimeMs).slice(0, STATUS_FILES_MAX + 1);
  const openNames = findOpenForWriting(pids);
  const open = files.find(({ path }) => openNames.has(basename(path)) && !staysOpen(path, pattern));
  const [deleted] = mark?.paths.difference(new Set(entries.map(({ path }) => path))) ?? [];
  const created = entries.find(({ kind, path }) => kind === "folder" && mark?.paths.has(path) === false);
  return {
    savedAt: mark?.savedAt ?? 0,
    statusPaths: [...(mark?.statusPaths ?? [])],
    changedPath: shownPath(deleted ?? created?.path ?? ""),
    newestFiles: Object.fromEntries(newest.map(({ path, ctimeMs }) => [shownPath(path), ctimeMs])),
    openPath: shownPath(open?.path ?? ""),
  };
}
