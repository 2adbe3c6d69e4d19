import { extname } from "node:path";
import { z } from "zod";
import { SAVE_NAMES_MAX, saveName, type SaveName } from "../../../model/job/checkpoint.ts";
import { mayBeSave, RESULT, WEIGHTS } from "../../../transfer/save-names.ts";
import type { Listing, Scanned } from "../../artifacts/trees/scan-folder.ts";
import type { ListingChanges } from "./listing-changes.ts";
import { isShort } from "./named-marks.ts";
import {
  countByName,
  findSave,
  isWeights,
  listMainNames,
  mayComeAgain,
  toSaveName,
  type Write,
} from "./names-of-saves.ts";
import { QUIET_MS } from "../../../transfer/quiet-times.ts";
import { TICK_MS } from "./save-on-notice.ts";
import { isBeforeMark } from "./since-touch.ts";

/** They leave space in a checkpoint's record for those of the last save. */
const EARLIER_NAMES_MAX = SAVE_NAMES_MAX / 2;

const lastSave = z.object({
  /** The time stamp up to which all is part of the last declared save, or of the directory with which the attempt began. */
  declaredAt: z.number(),
  /** Those of the last save, and the main ones of earlier saves. A count of 0 means that the next save may lack it. Null if they are not known. */
  names: z.array(saveName).readonly().nullable(),
  /** Of each name, the entry that the last save has written last. */
  lastPaths: z.array(z.string()).readonly(),
});
/** All that a restarted daemon needs to go on with a `BegunSave`. */
export type LastSave = Readonly<z.infer<typeof lastSave>>;

export const UNKNOWN_SAVE: LastSave = { declaredAt: 0, names: null, lastPaths: [] };

export function parseLastSave(text: string): LastSave {
  return lastSave.parse(JSON.parse(text));
}

/** @param names as the restored checkpoint has them */
export function describeRestored(listing: Listing, names: readonly SaveName[] | undefined): LastSave {
  const declaredAt = listing
    .values()
    .reduce((at, { ctimeMs }) => Math.max(at, ctimeMs), Date.now() - TICK_MS);
  if (names === undefined) return { ...UNKNOWN_SAVE, declaredAt };
  const written = new Set(names.flatMap(([name, count]) => (count > 0 ? name : [])));
  const saves = [...listing.values()].filter(({ path }) => written.has(toSaveName(path)));
  return { declaredAt, names, lastPaths: listLastPaths(saves) };
}

/**
 * Learns the names of a job's saves from its marks, and so tells the next save from other work. A save is begun if such a name
 * was written since the last declared save, or a file of that save has gone. While the names are unknown, any write counts.
 */
export class BegunSave {
  #last: LastSave;
  #names: ReadonlySet<string> = new Set();
  #mainNames: ReadonlySet<string> = new Set();
  #listing: Listing = new Map();
  /** The entries that were written since the last declared save, each with the time stamp of its first write. */
  readonly #written = new Map<string, number>();
  /** Those of them that have the name of a save. */
  readonly #named = new Set<string>();
  /** Of each name, the first weights that were written and deleted since, such as those of a save without a mark. */
  readonly #gone = new Map<string, Write>();
  /*
   * One mark may mislead: a late scan sees only the last write of a step's file, and a mark after other work has none of the save's
   * names. So the names of a save and those of the steps both outlast one mark that disagrees.
   */
  /** The names that were written again and again, the last time that they were written between two marks. */
  #stepNames: ReadonlySet<string> = new Set();
  /** The names of saves with which the mark before disagreed. */
  #doubtedNames: ReadonlySet<string> = new Set();

  /** No daemon has seen some of those writes, so a file that was written all the time may seem to be written once. */
  #hasGap = false;

  constructor(last: LastSave) {
    this.#last = last;
    this.#keep(last);
  }

  get last(): LastSave {
    return this.#last;
  }

  get hasWeights(): boolean {
    return this.#mainNames.values().some((name) => WEIGHTS.test(name));
  }

  /** Whether weights of this name may be a save or a model, and not the output of a later phase. */
  mayBeModel(path: string): boolean {
    return RESULT.test(path) || this.#mainNames.values().some((name) => extname(name) === extname(path));
  }

  /**
   * The entry that has begun a save; undefined for none.
   *
   * @param isLog whether the file has only grown since the last declared save, or is a status file
   */
  findBeginning(isLog: (path: string) => boolean): string | undefined {
    const { names, lastPaths } = this.#last;
    const written =
      names === null
        ? this.#written.keys().next().value
        : this.#named.values().find((path) => this.#mainNames.has(toSaveName(path)) || !isLog(path));
    return written ?? lastPaths.find((path) => !this.#listing.has(path));
  }

  /** Whether each name of the last save has as many entries and bytes that were written so late. */
  isRepeated(isLate: (entry: Scanned) => boolean): boolean {
    const entries = [...this.#named].flatMap((path) => this.#listing.get(path) ?? []);
    const late = countByName(entries.filter(isLate));
    const isThere = ([name, count, bytes]: SaveName): boolean => {
      const [, lateCount = 0, lateBytes = 0] = late.get(name) ?? [];
      return count === 0 || (lateCount >= count && !isShort(lateBytes, bytes));
    };
    return this.#last.names?.every(isThere) === true;
  }

  take({ before, listing, changed, deleted }: ListingChanges): void {
    const { declaredAt } = this.#last;
    const isFirst = this.#listing !== before;
    this.#listing = listing;
    for (const old of deleted) {
      const firstAt = this.#written.get(old.path);
      if (firstAt !== undefined && isWeights(old) && !this.#gone.has(toSaveName(old.path)))
        this.#gone.set(toSaveName(old.path), { entry: old, firstAt, lastAt: firstAt });
      this.#written.delete(old.path);
      this.#named.delete(old.path);
    }
    for (const entry of changed) {
      const { path, birthtimeMs, ctimeMs } = entry;
      const stampedAt = findLastWrite(entry);
      const isWritten = isFirst ? stampedAt > declaredAt : hasOtherContent(before.get(path), entry);
      if (!isWritten || this.#written.has(path) || !mayBeSave(path)) continue;
      // A file that was moved or copied here may have older times.
      const times = [birthtimeMs, stampedAt].filter((at) => at > declaredAt);
      this.#noteWrite(path, Math.min(ctimeMs, ...times));
      this.#hasGap ||= isFirst;
    }
  }

  /**
   * The job has touched its mark file. What it has written since may be the next save.
   *
   * @param isHeld whether the job keeps the file open, as it does a database
   */
  noteTouch(markedAt: number, isHeld: (path: string) => boolean): void {
    const later = [...this.#written.keys()].flatMap((path) => {
      const entry = this.#listing.get(path);
      const at = entry && Math.max(findLastWrite(entry), this.#written.get(path) ?? 0);
      return entry && at && !isBeforeMark(entry, at, markedAt) ? { path, at } : [];
    });
    this.#learn(markedAt, markedAt, isHeld);
    for (const { path, at } of later) this.#noteWrite(path, at);
  }

  /**
   * The directory as it is now is a declared save.
   *
   * @param endedAt the time stamp of its named file; what follows that is no sign of the next save
   */
  noteDeclared(endedAt: number, isHeld: (path: string) => boolean): void {
    const at = this.#listing.values().reduce((most, { ctimeMs }) => Math.max(most, ctimeMs), 0);
    this.#learn(endedAt, at, isHeld);
    // This node may have no part in the saves.
    if (this.#last.names === null && endedAt === Infinity) this.#keep({ ...this.#last, names: [] });
  }

  #learn(endedAt: number, declaredAt: number, isHeld: (path: string) => boolean): void {
    const writes = [...this.#written].flatMap(([path, firstAt]) => {
      const entry = this.#listing.get(path);
      if (entry === undefined || isHeld(path)) return [];
      const lastAt = Math.max(firstAt, findLastWrite(entry));
      // In the tick of the mark, only the last write tells on which side of it a file is.
      return firstAt < endedAt || isBeforeMark(entry, lastAt, endedAt) ? { entry, firstAt, lastAt } : [];
    });
    const isKnown = ({ entry }: Write): boolean => this.#names.has(toSaveName(entry.path));
    const trustsNames = this.#hasGap && writes.some((write) => isWeights(write.entry) && isKnown(write));
    const certain = trustsNames ? writes.filter(isKnown) : writes;
    const { save, others, stepNames, doubtful } = findSave(
      [...certain, ...this.#gone.values()],
      this.#last.declaredAt,
      this.#stepNames,
      this.#last.names ?? [],
    );
    const writtenNames = new Set(certain.map(({ entry }) => toSaveName(entry.path)));
    this.#stepNames = this.#stepNames.difference(writtenNames).union(new Set(stepNames));
    const entries = save.flatMap(
      ({ entry }) => (this.#listing.get(entry.path) === entry && this.#listing.get(entry.path)) || [],
    );
    this.#written.clear();
    this.#named.clear();
    this.#gone.clear();
    this.#hasGap = false;
    const stillThere = this.#last.lastPaths.filter((path) => this.#listing.has(path));
    // A stop, or the mark of the next epoch, may just have come after a validation.
    const isMarked = (entry: Scanned): boolean => endedAt - findLastWrite(entry) < QUIET_MS;
    const teaching = entries.filter((entry) => !this.#isResult(entry) || isMarked(entry));
    const weights = entries.filter(isWeights);
    if (teaching.length === 0 || (weights.length > 0 && weights.every((entry) => this.#isResult(entry)))) {
      const results = countByName(teaching.filter((entry) => this.#isResult(entry))).values();
      const more = results.flatMap(([name, , bytes]): SaveName[] =>
        this.#names.has(name) ? [] : [[name, 0, bytes]],
      );
      const names = this.#last.names && [...this.#last.names, ...more];
      return this.#keep({ declaredAt, names, lastPaths: stillThere });
    }

    const counted = countByName(teaching);
    const earlier = this.#reviseEarlierNames(counted, others);
    const names = new Map(earlier.map(([name, , bytes]): [string, SaveName] => [name, [name, 0, bytes]]));
    const uncertain = new Set(doubtful.map(({ entry }) => toSaveName(entry.path)));
    for (const [name, [, count, bytes]] of counted)
      names.set(name, [name, uncertain.has(name) ? 0 : count, bytes]);
    this.#keep({ declaredAt, names: [...names.values()], lastPaths: listLastPaths(teaching) });
  }

  /** Whether it is named `best` or `final`, although the job's saves have other weights. */
  #isResult({ path }: Scanned): boolean {
    return (
      RESULT.test(path) && this.#mainNames.values().some((name) => WEIGHTS.test(name) && !RESULT.test(name))
    );
  }

  /** Returns the names of earlier saves that stay, although the newest lacks them. @param others its writes that belong to no save */
  #reviseEarlierNames(newest: ReadonlyMap<string, SaveName>, others: readonly Write[]): readonly SaveName[] {
    const otherNames = new Set(others.map(({ entry }) => toSaveName(entry.path)));
    const lacking =
      this.#last.names?.filter(([name]) => !newest.has(name) && !this.#stepNames.has(name)) ?? [];
    const doubted = new Set(
      lacking.flatMap((one) => (otherNames.has(one[0]) || !mayComeAgain(one) ? one[0] : [])),
    );
    const kept = lacking.filter(([name]) => !doubted.has(name) || !this.#doubtedNames.has(name));
    this.#doubtedNames = doubted;
    return kept.slice(-EARLIER_NAMES_MAX);
  }

  #noteWrite(path: string, at: number): void {
    this.#written.set(path, at);
    if (this.#names.size > 0 && this.#names.has(toSaveName(path))) this.#named.add(path);
  }

  #keep(last: LastSave): void {
    this.#last = last;
    this.#names = new Set(last.names?.map(([name]) => name));
    this.#mainNames = new Set(listMainNames(last.names ?? []));
  }
}

/** Not its ctime, which a new hard link or mode changes too. A folder is written when it is created. */
function findLastWrite({ kind, birthtimeMs, mtimeMs, ctimeMs }: Scanned): number {
  return kind === "folder" ? birthtimeMs : Math.min(ctimeMs, Math.max(birthtimeMs, mtimeMs));
}

function hasOtherContent(old: Scanned | undefined, { ino, kind, size, mtimeMs }: Scanned): boolean {
  return old?.ino !== ino || (kind !== "folder" && (old.size !== size || old.mtimeMs !== mtimeMs));
}

function listLastPaths(entries: readonly Scanned[]): readonly string[] {
  const oldestFirst = entries
    .filter(({ kind }) => kind !== "folder")
    .toSorted((a, b) => a.mtimeMs - b.mtimeMs);
  return [...new Map(oldestFirst.map(({ path }) => [toSaveName(path), path])).values()];
}
