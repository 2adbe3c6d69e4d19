import { basename, dirname, normalize } from "node:path";
import { matchesGlob } from "../../../model/text/pattern.ts";
import { NO_SAVE_BYTES_MAX } from "../../../model/job/checkpoint.ts";
import { formatRerun } from "../../../model/job/rerun-line.ts";
import { shellWord } from "../../../model/text/shell-word.ts";
import { shownPath } from "../../../transfer/manifest.ts";
import {
  BYPRODUCT,
  mayBeSave,
  RESULT,
  TABLE,
  toSeries,
  WEIGHTS,
  withoutStep,
} from "../../../transfer/save-names.ts";
import { suggestMark } from "../../../transfer/suggest-mark.ts";
import type { Scanned } from "../../artifacts/trees/scan-folder.ts";
import { BetweenSaves } from "./between-saves.ts";
import { STATUS_REWRITES } from "./save-detector.ts";
import { isWeights, type Write as Dated } from "./names-of-saves.ts";
import { SaveOrder } from "./save-order.ts";
import {
  BUSY_MS,
  QUIET_MS,
  QUIET_MS_MAX,
  quietMsAfter,
  SHORT_QUIET_MS,
} from "../../../transfer/quiet-times.ts";
import { findOpenForWriting } from "./writers.ts";

/** Two whole saves differ a little in size. */
const WHOLE_SHARE_MIN = 0.99;
/** The size of a small file changes with the numbers in it. */
const SLACK_BYTES = 4_096;
/** The validation between a save and its `best.pt` may take so much longer than before. */
export const DELAY_FACTOR = 1.5;
const WARN_AFTER = { quietMs: 20_000, busyMs: 60_000, matches: 5 };
const LIKELY_FILES_MAX = 3;

export type Listed = Pick<Scanned, "path" | "kind" | "size" | "mtimeMs" | "ctimeMs">;
type Listing = ReadonlyMap<string, Listed>;

/** `NamedMarkObservation` in checkpoints.proto describes the fields. */
export interface NamedObservation {
  readonly matchedAt: number;
  readonly path: string;
  readonly isShort: boolean;
  readonly followedAt: number;
  readonly isPassed: boolean;
  readonly version: number;
  readonly quietMs: number;
  readonly quietMsNeeded: number;
  readonly warning: string;
}

/** Finds the marks of `checkpointMark` in successive listings of a checkpoint directory. Files of the first listing do not mark. */
export class NamedMarks {
  readonly #pattern: string;
  readonly #sinceMs: number;
  readonly #rerunnable: number | undefined;
  #noMatch: string | undefined;
  readonly #order = new SaveOrder();
  readonly #between = new BetweenSaves();
  #listing: Listing | null = null;
  #listedAt = 0;
  #match: Listed | null = null;
  #isShort = false;
  /** Before the first match, the time of the first listing. */
  #matchSeenAt = 0;
  #matchGapMs = Infinity;
  /** The size of the last named file that was taken as cut off. */
  #doubtedBytes = 0;
  /** The files that have followed the match without beginning the next save, by series. */
  readonly #followers = new Map<string, Listed>();
  #followedAt = 0;
  /** The longest time by which each series has followed a match. */
  readonly #delaysMs = new Map<string, number>();
  #isPassed = false;
  #quietMsNeeded = QUIET_MS;
  #savedBytes = 0;
  #activity = { at: 0, path: "" };
  /** The entries that have changed since the last long pause. */
  readonly #recent = new Set<string>();
  /** Those that are open, each with its earlier state and its writers. */
  readonly #open = new Map<string, { readonly old: Listed | undefined; readonly pids: readonly number[] }>();
  /** The small changes of each file since the last match. A status file keeps its count. */
  readonly #edits = new Map<string, { readonly count: number; readonly hasOnlyGrown: boolean }>();
  /** The matches since the last one that a pause has followed. */
  #unsettled: { readonly since: number; count: number } | null = null;
  /** Until the first match: the series that were written last, and when weights were first among them. */
  #likely: readonly string[] = [];
  #weightsAt = Infinity;

  /**
   * @param rerunnable the job's number, if a warning may offer its rerun
   * @param sinceMs from this time stamp on, files of the first listing do mark: they were written while no daemon watched
   */
  constructor(pattern: string, rerunnable?: number, sinceMs = Infinity) {
    this.#rerunnable = rerunnable;
    this.#sinceMs = sinceMs;
    this.#pattern = normalize(pattern);
  }

  /** Files that change a little again and again, except those to which the job appends. */
  get statusPaths(): readonly string[] {
    return [...this.#edits].flatMap(([path, { hasOnlyGrown }]) =>
      this.isBusy(path) && !hasOnlyGrown ? path : [],
    );
  }

  /** A file, not named as a log, to which the job appends all the time and has done so after the match; empty for none. */
  get grownPath(): string {
    for (const [path, { hasOnlyGrown }] of this.#edits) {
      const isLater = (this.#listing?.get(path)?.ctimeMs ?? 0) > (this.#match?.ctimeMs ?? Infinity);
      if (this.isBusy(path) && hasOnlyGrown && isLater) return shownPath(path);
    }
    return "";
  }

  /** Whether the file changes too often to be a part of a save. */
  isBusy(path: string): boolean {
    // A listing only seldom meets the draft of a status file.
    const names = [path, path.replace(/\.tmp$/, "")];
    return names.some(
      (name) => (this.#edits.get(name)?.count ?? 0) >= STATUS_REWRITES || this.#between.has(name),
    );
  }

  /** The named file of the newest mark. */
  get match(): Listed | null {
    return this.#match;
  }

  observe(hasSucceeded = false): NamedObservation {
    const waitMs = this.#followersDueAt - this.#listedAt;
    return {
      matchedAt: this.#match?.ctimeMs ?? 0,
      path: shownPath(this.#match?.path ?? ""),
      isShort: this.#isShort,
      followedAt: this.#followedAt,
      isPassed: this.#isPassed,
      version: this.#activity.at,
      quietMs: this.#quietMs,
      quietMsNeeded: Math.max(this.#quietMsNeeded, waitMs > 0 ? this.#quietMs + waitMs : 0),
      warning: this.#match === null ? this.#describeNoMatch(hasSucceeded) : this.#describeNoPause(),
    };
  }

  /**
   * Returns whether there is a new match.
   *
   * @param now ms by a monotonic clock
   * @param pids the job's processes on this node
   * @param isLog by the way in which the file is written
   */
  take(listing: Listing, now: number, pids: readonly number[], isLog?: (path: string) => boolean): boolean {
    const before =
      this.#listing ?? new Map([...listing].filter(([, { ctimeMs }]) => ctimeMs < this.#sinceMs));
    if (this.#listing === null) this.#matchSeenAt = now;
    const wasAway = now - this.#listedAt > QUIET_MS;
    this.#listing = listing;
    this.#listedAt = now;
    if (listing !== before) {
      for (const path of before.keys()) if (!listing.has(path)) this.#noteDeleted(path);
      for (const entry of listing.values()) this.#noteIfChanged(entry, before.get(entry.path), isLog);
    }
    const writes = this.#takeFinished(listing, pids);

    const match = writes.findLast((write) => this.#isNamed(write));
    const others = writes.filter((write) => !this.#isNamed(write));
    const markedAt = match?.ctimeMs ?? (this.#match === null ? Infinity : -Infinity);
    const { earlier = [], later = [] } = Object.groupBy(others, ({ path, ctimeMs }) => {
      const isEarlier = ctimeMs === markedAt ? !this.#order.leadsNextSave(path) : ctimeMs < markedAt;
      return isEarlier ? "earlier" : "later";
    });
    for (const { path, ctimeMs } of earlier) this.#order.noteBeforeMark(path, ctimeMs < markedAt);
    // The second save may have overwritten the leaders of the first before any listing saw them.
    for (const { path, ctimeMs } of this.#match === null ? later : [])
      if (ctimeMs - markedAt > QUIET_MS) this.#order.noteBeforeMark(path, true);
    if (match?.isCutOff) this.#noteCutOff(match);
    else if (match !== undefined) this.#noteMatch(match, wasAway, pids);
    for (const write of later)
      if (!this.#between.has(write.path)) this.#noteLater(write, isLog?.(write.path) === true);

    if (this.#match === null) this.#noteLikely(others);
    if (!this.#isPassed && this.#quietMs >= this.#quietMsNeeded) this.#notePause();
    if (this.#quietMs > QUIET_MS_MAX) this.#recent.clear();
    return match?.isCutOff === false;
  }

  get #quietMs(): number {
    return this.#listedAt - this.#activity.at;
  }

  /** Until when a file that has followed an earlier match may follow this one. Leaves time for a mark before the next save. */
  get #followersDueAt(): number {
    const awaited = [...this.#delaysMs].filter(([series]) => !this.#followers.has(series));
    const delayMs = awaited.reduce((longest, [, ms]) => Math.max(longest, ms), 0);
    return this.#matchSeenAt + Math.min(DELAY_FACTOR * delayMs, (delayMs + this.#matchGapMs) / 2);
  }

  /** Only a pause after a file shows that it has not led the next match. */
  #notePause(): void {
    for (const [series, { ctimeMs }] of this.#followers) {
      const delayMs = ctimeMs - (this.#match?.ctimeMs ?? ctimeMs);
      this.#delaysMs.set(series, Math.max(delayMs, this.#delaysMs.get(series) ?? 0));
    }
    if (this.#listedAt >= this.#followersDueAt) this.#unsettled = null;
  }

  #isNamed({ kind, path }: Listed): boolean {
    return kind !== "folder" && matchesGlob(shownPath(path), this.#pattern);
  }

  #noteDeleted(path: string): void {
    this.#recent.delete(path);
    this.#open.delete(path);
    if (isByproduct(path, this.#pattern) || this.isBusy(path)) return;
    this.#activity = { at: this.#listedAt, path };
    this.#isPassed ||= path === this.#match?.path || this.#order.leadsMarkedSave(path);
  }

  #noteIfChanged(entry: Listed, old: Listed | undefined, isLog?: (path: string) => boolean): void {
    const { path, kind, size, mtimeMs } = entry;
    // A new hard link or mode changes only the ctime, and is no write.
    const isSame =
      old?.kind === kind && (kind === "folder" || (old.size === size && old.mtimeMs === mtimeMs));
    if (isSame || isByproduct(path, this.#pattern)) return;
    if (!this.#isNamed(entry) || isWeights(entry))
      this.#between.noteWrite(
        dateWrite(entry, this.#listedAt, old === undefined ? this.#matchSeenAt : Infinity),
      );
    this.#countEdit(entry, size - (old?.size ?? -1), TABLE.test(path) || isLog?.(path) === true);
    if (this.isBusy(path) && !this.#isNamed(entry)) return this.#ignore(path);
    this.#activity = { at: this.#listedAt, path };
    this.#recent.add(path);
    if (!this.#open.has(path)) this.#open.set(path, { old, pids: [] });
  }

  #ignore(path: string): void {
    this.#followers.delete(toSeries(path));
    this.#delaysMs.delete(toSeries(path));
    this.#recent.delete(path);
    this.#open.delete(path);
  }

  #countEdit(entry: Listed, addedBytes: number, hasRows: boolean): void {
    const { path, kind, size } = entry;
    const isSmall = size < NO_SAVE_BYTES_MAX || (addedBytes > 0 && hasRows);
    const { count = 0, hasOnlyGrown = true } = this.#edits.get(path) ?? {};
    if (kind !== "file" || !isSmall || WEIGHTS.test(path) || this.#isNamed(entry)) this.#edits.delete(path);
    else this.#edits.set(path, { count: count + 1, hasOnlyGrown: hasOnlyGrown && addedBytes > 0 });
  }

  /** The changed entries that are closed by now, the oldest first. */
  #takeFinished(listing: Listing, pids: readonly number[]): readonly Write[] {
    if (this.#recent.size === 0) return [];
    const openNames = new Map(pids.map((pid) => [pid, findOpenForWriting([pid])]));
    const writes: Write[] = [];
    for (const path of this.#recent) {
      const entry = listing.get(path);
      const begun = this.#open.get(path);
      if (entry === undefined) continue;
      const writers = pids.filter((pid) => openNames.get(pid)?.has(basename(path)));
      if (entry.kind === "file" && writers.length > 0 && !staysOpen(path, this.#pattern)) {
        this.#open.set(path, { old: begun === undefined ? entry : begun.old, pids: writers });
      } else if (begun !== undefined) {
        // Only its parent learns how a process has ended, and a launcher may outlive it for long.
        const hasLostWriter = begun.pids.some((pid) => !pids.includes(pid));
        writes.push({
          ...entry,
          isNew: begun.old === undefined,
          bytesBefore: begun.old?.size,
          wasOpen: begun.pids.length > 0,
          isCutOff: hasLostWriter && !this.#hasWholeSize(entry, begun.old),
        });
        this.#open.delete(path);
        this.#savedBytes += entry.size;
      } else continue;
      this.#activity = { at: this.#listedAt, path };
    }
    return sortByTime(writes);
  }

  /** Before the first match, only two named files of one size show what is whole. */
  #hasWholeSize(entry: Listed, old: Listed | undefined): boolean {
    if (!this.#isNamed(entry)) return entry.size >= WHOLE_SHARE_MIN * (old?.size ?? 1);
    if (this.#match !== null) return entry.size >= WHOLE_SHARE_MIN * this.#match.size;
    const sizes = [entry.size, this.#doubtedBytes];
    return Math.min(...sizes) > WHOLE_SHARE_MIN * Math.max(...sizes);
  }

  #noteCutOff({ path, size }: Listed): void {
    this.#order.noteMark(path, true);
    this.#doubtedBytes = size;
    this.#isPassed = true;
  }

  #noteMatch(match: Write, wasAway: boolean, pids: readonly number[]): void {
    const open = findOpenForWriting(pids);
    const isAppended = (path: string): boolean => open.get(basename(path)) === "append";
    for (const series of this.#between.noteMark(this.#matchSeenAt, isAppended)) this.#order.forget(series);
    for (const path of this.#recent) if (this.#between.has(path)) this.#ignore(path);
    this.#isShort = isShort(
      match.size,
      this.#match?.size ?? match.bytesBefore ?? this.#findEarlier(match)?.size,
    );
    const gapMs = match.ctimeMs - (this.#match?.ctimeMs ?? -Infinity);
    const mayBeSameSave = gapMs < QUIET_MS;
    if (!mayBeSameSave) this.#matchGapMs = gapMs;
    this.#order.noteMark(match.path, wasAway || mayBeSameSave);
    this.#match = match;
    this.#matchSeenAt = this.#listedAt;
    this.#followers.clear();
    this.#isPassed = false;
    this.#unsettled ??= { since: this.#listedAt, count: 0 };
    this.#unsettled.count += 1;
    const savesNonstop = this.#unsettled.count > 2 && this.#listedAt - this.#unsettled.since > BUSY_MS;
    this.#quietMsNeeded = quietMsAfter(this.#savedBytes) * (savesNonstop ? SHORT_QUIET_MS / QUIET_MS : 1);
    this.#savedBytes = 0;
    for (const path of this.#edits.keys()) if (!this.isBusy(path)) this.#edits.delete(path);
  }

  /** The same file of the save before, such as the one that the attempt has resumed from. */
  #findEarlier({ path }: Listed): Listed | undefined {
    const named = this.#listing?.values().filter((one) => one.path !== path && this.#isNamed(one)) ?? [];
    return sortByTime([...named].filter((one) => withoutStep(one.path) === withoutStep(path))).at(-1);
  }

  #noteLater(write: Write, isLog: boolean): void {
    const { path, kind, ctimeMs, isNew, wasOpen, isCutOff } = write;
    // A resumed job would append these rows again.
    const hasNewRows = TABLE.test(path) && this.#edits.get(path)?.hasOnlyGrown === true;
    // They begin no save, unless the job has no weights: then they may be the very work that it marks.
    if (hasNewRows && isLog && this.#listing?.values().some(isWeights) === true) return;
    const isLate =
      !wasOpen && ctimeMs - (this.#match?.ctimeMs ?? 0) > Math.max(QUIET_MS, this.#quietMsNeeded);
    const beginsNextSave = this.#order.noteAfterMark(path, { isNew, isLate });
    // A daemon that starts inside a save does not learn which files lead one.
    const mayBeHalfSave = isLate && WEIGHTS.test(path) && !RESULT.test(path);
    this.#isPassed ||= beginsNextSave || isCutOff || mayBeHalfSave;
    if (this.#isPassed || kind === "folder" || hasNewRows) return;
    this.#followers.set(toSeries(path), write);
    this.#followedAt = ctimeMs;
  }

  #noteLikely(writes: readonly Write[]): void {
    const files = writes.filter(({ kind }) => kind !== "folder");
    const series = files.map(({ path }) => toSeries(shownPath(path))).toReversed();
    this.#likely = [...new Set([...series, ...this.#likely])].slice(0, LIKELY_FILES_MAX);
    if (files.some(({ path, size }) => WEIGHTS.test(path) || size >= NO_SAVE_BYTES_MAX))
      this.#weightsAt = Math.min(this.#weightsAt, this.#listedAt);
  }

  #describeNoMatch(hasSucceeded: boolean): string {
    const savedForMs = this.#listedAt - this.#weightsAt;
    const hasPaused = Math.min(savedForMs, this.#quietMs) >= WARN_AFTER.quietMs;
    const isOverdue = savedForMs >= WARN_AFTER.busyMs && this.#open.size === 0;
    if (this.#likely.length === 0 || !(hasSucceeded || hasPaused || isOverdue)) return "";
    return (this.#noMatch ??= `the job has written into its checkpoint directory, but no file that matches --checkpoint-mark ${shellWord(this.#pattern)}. Name the file that ends a save, relative to that directory. The newest files were: ${this.#likely.map((series) => shellWord(series)).join(", ")}${this.#offerRerun()}`);
  }

  #offerRerun(): string {
    const files = [...(this.#listing?.values() ?? [])].filter(({ kind }) => kind === "file");
    const checkpointMark = suggestMark(
      files.map(({ path, size, mtimeMs }) => ({ path: shownPath(path), size, changedAtMs: mtimeMs })),
    );
    if (this.#rerunnable === undefined || checkpointMark === undefined) return "";
    return `. To continue with such a mark: ${formatRerun(this.#rerunnable, { from: "newest", checkpointMark })}`;
  }

  #describeNoPause(): string {
    const { count = 0, since = 0 } = this.#unsettled ?? {};
    if (count < WARN_AFTER.matches || this.#listedAt - since < WARN_AFTER.busyMs) return "";
    return `${count} writes of ${shellWord(this.#pattern)} in a row were no marks, because the checkpoint directory did not fall quiet before the next save (last change: ${shownPath(this.#activity.path)}): save less often, or touch $GPUMESH_CHECKPOINT_MARK after each save`;
  }
}

/** Whether the entry's name says that it is no part of a save. */
export function isByproduct(path: string, pattern: string): boolean {
  return (!mayBeSave(path) || BYPRODUCT.test(path)) && !matchesGlob(shownPath(path), normalize(pattern));
}

/** Whether the file may be open between two saves. */
export function staysOpen(path: string, pattern: string): boolean {
  return TABLE.test(path) && !matchesGlob(shownPath(path), normalize(pattern));
}

interface Write extends Listed {
  readonly isNew: boolean;
  /** Its size before this write began. */
  readonly bytesBefore: number | undefined;
  /** An earlier listing has found it unfinished. */
  readonly wasOpen: boolean;
  readonly isCutOff: boolean;
}

/**
 * By the clock of the listings, which may come late. Those of shared storage have no time of birth, and another clock.
 *
 * @param bornAfter an earlier birth is that of a file which was only renamed or rewritten
 */
function dateWrite(
  entry: Listed & Partial<Pick<Scanned, "birthtimeMs">>,
  listedAt: number,
  bornAfter: number,
): Dated {
  if (entry.birthtimeMs === undefined) return { entry, firstAt: listedAt, lastAt: listedAt };
  const convert = (stamp: number): number => listedAt - Math.max(0, Date.now() - stamp);
  const [bornAt, lastAt] = [convert(entry.birthtimeMs), convert(entry.ctimeMs)];
  return { entry, firstAt: bornAt > bornAfter ? bornAt : lastAt, lastAt };
}

/** A new folder is as old as its oldest entry. Its own ctime is that of the newest. */
function sortByTime<T extends Listed>(writes: readonly T[]): readonly T[] {
  const times = new Map(writes.map(({ path, ctimeMs }) => [path, ctimeMs]));
  for (const { path, ctimeMs } of writes)
    for (let folder = dirname(path); times.has(folder); folder = dirname(folder))
      times.set(folder, Math.min(ctimeMs, times.get(folder) ?? ctimeMs));
  const dated = writes.map((write) => ({ ...write, ctimeMs: times.get(write.path) ?? write.ctimeMs }));
  return dated.toSorted((a, b) => a.ctimeMs - b.ctimeMs);
}

/** Whether a named file may have been cut off, by the size of its last version. */
export function isShort(bytes: number, bytesBefore: number | undefined): boolean {
  if (bytes === 0) return bytesBefore !== 0;
  return (
    bytesBefore !== undefined && bytes < Math.min(WHOLE_SHARE_MIN * bytesBefore, bytesBefore - SLACK_BYTES)
  );
}
