import { statSync } from "node:fs";
import { basename } from "node:path";
import { SAVE_NAMES_MAX, type SaveName } from "../../../model/job/checkpoint.ts";
import { overwriteDisposable, readDisposable } from "../../../runtime/node-files.ts";
import { shownPath } from "../../../transfer/manifest.ts";
import type { Listing } from "../../artifacts/trees/scan-folder.ts";
import type { BesideFiles } from "../beside/beside-files.ts";
import { isBeside, parseBeside } from "../beside/beside-paths.ts";
import { BegunSave, describeRestored, parseLastSave, UNKNOWN_SAVE } from "./begun-save.ts";
import { compareListings, type ListingChanges } from "./listing-changes.ts";
import { OpenWeights } from "./open-weights.ts";
import type { SaveDetector } from "./save-detector.ts";
import { isAfterNotice } from "./save-on-notice.ts";
import { SinceTouch, type TouchState } from "./since-touch.ts";
import { findOpenForWriting } from "./writers.ts";

/** `SaveObservation` in checkpoints.proto describes the fields. */
export interface SaveObservation {
  readonly isBegun: boolean;
  readonly begunPath: string;
  readonly touch: TouchState;
  readonly missedCount: number;
}

interface SaveWatchOptions {
  /** The job may touch it before each save. */
  readonly beginMark: string;
  /** A disposable file that has the `LastSave`. */
  readonly lastSaveFile: string;
}

/** Where one node's checkpoint directory stands between two declared saves. */
export class SaveWatch {
  readonly #options: SaveWatchOptions;
  readonly #detector: SaveDetector;
  /** Its files belong to the instant of a touch, but to no save. */
  readonly #beside: BesideFiles | null;
  readonly #open = new OpenWeights();
  #begun: BegunSave;
  #sinceTouch = new SinceTouch(true);
  #listing: Listing = new Map();
  #pids: readonly number[] = [];
  #markedAt = 0;
  /** The newest touch has no snapshot yet. Of one that an earlier daemon has seen, the coordinator asks the leader. */
  #isTouchNew = false;
  /** The touches in a row before the newest that were missed. */
  #missedCount = 0;

  constructor(options: SaveWatchOptions, detector: SaveDetector, beside: BesideFiles | null = null) {
    this.#beside = beside;
    this.#options = options;
    this.#detector = detector;
    this.#begun = new BegunSave(readDisposable(options.lastSaveFile, parseLastSave) ?? UNKNOWN_SAVE);
  }

  /** Empty if they are unknown. Of more than a record holds, just enough to show that. */
  get names(): readonly SaveName[] {
    return this.#begun.last.names?.slice(0, SAVE_NAMES_MAX + 1) ?? [];
  }

  /** Whether the directory has the save of the last declared snapshot, and nothing of a later one. */
  get keepsSave(): boolean {
    return !this.#isTouchNew && !this.#isBegun;
  }

  /** As in `LastSave`. */
  get declaredAt(): number {
    return this.#begun.last.declaredAt;
  }

  get changedPath(): string | undefined {
    return this.#sinceTouch.changedPath ?? parseBeside(this.#beside?.sinceTouch.changedPath ?? "")?.path;
  }

  /** The attempt begins with the directory of the last listing. */
  begin(names: readonly SaveName[] | undefined): void {
    this.#begun = new BegunSave(describeRestored(this.#listing, names));
    this.#begun.take(compareListings(new Map(), this.#listing));
    this.#sinceTouch = new SinceTouch(false);
    this.#remember();
  }

  /** @param pids the job's processes; those of a job that has never marked are not needed */
  take(listing: Listing, markedAt: number, pids: readonly number[]): void {
    const isNewTouch = markedAt !== this.#markedAt;
    if (isNewTouch && this.#isTouchNew && this.#touch === "missed") this.#missedCount += 1;
    const changes = compareListings(this.#listing, listing);
    [this.#listing, this.#markedAt, this.#pids] = [listing, markedAt, pids];
    this.#begun.take(changes);
    this.#sinceTouch.take(changes, markedAt);
    if (markedAt > this.#begun.last.declaredAt) {
      this.#isTouchNew = true;
      this.#begun.noteTouch(markedAt, this.#noteHeld());
      this.#remember();
    }
    this.#open.take(changes, pids);
  }

  takeBeside(changes: ListingChanges): void {
    this.#open.take(changes, this.#pids);
  }

  /** @param haveSaversExited with 0, so they have finished the files that they had open */
  observe(haveSaversExited = false): SaveObservation {
    if (haveSaversExited) this.#open.clear();
    const touch = this.#touch;
    const missedCount = this.#missedCount + Number(this.#isTouchNew && touch === "missed");
    const path = this.#findBeginning();
    return { isBegun: path !== undefined, begunPath: shownPath(path ?? ""), touch, missedCount };
  }

  /** A snapshot of the newest touch is taken. */
  noteTouchTaken(): void {
    [this.#isTouchNew, this.#missedCount] = [false, 0];
  }

  /** A snapshot declares the directory as it is, without a touch on this node. @param endedAt as for `BegunSave` */
  noteDeclared(endedAt: number): void {
    this.#begun.noteDeclared(endedAt, this.#noteHeld());
    this.noteTouchTaken();
    this.#remember();
  }

  /** Whether the job has written all that its last save had again, after the order to stop. */
  hasSavedAgain(noticeAt: number, openAtNotice: readonly string[]): boolean {
    return this.#begun.isRepeated(
      ({ path, ctimeMs }) => isAfterNotice(ctimeMs, noticeAt) && !openAtNotice.includes(basename(path)),
    );
  }

  get #isBegun(): boolean {
    return this.#findBeginning() !== undefined;
  }

  #findBeginning(): string | undefined {
    const { declaredAt } = this.#begun.last;
    const beganAt = statSync(this.#options.beginMark, { throwIfNoEntry: false })?.ctimeMs ?? 0;
    const written = this.#begun.findBeginning(
      (path) => this.#detector.hasOnlyGrown(path, declaredAt) || this.#detector.isStatus(path),
    );
    const open = [...this.#open.paths].find((path) => this.#begun.mayBeModel(path) && !this.#isLog(path));
    return (
      written ??
      parseBeside(open ?? "")?.path ??
      open ??
      (beganAt > declaredAt ? "$GPUMESH_CHECKPOINT_MARK.begin" : undefined)
    );
  }

  get #touch(): TouchState {
    if (this.#markedAt === 0) return "same";
    // Without weights, the appended lines may be the very work that the job marks.
    const mayBeNewer = (path: string): boolean =>
      this.#begun.hasWeights && this.#findDetector(path).hasOnlyGrown(path, this.#markedAt);
    return this.#sinceTouch.classify(this.#isBegun, this.#isLog, mayBeNewer, this.#beside?.sinceTouch);
  }

  #findDetector(path: string): SaveDetector {
    return (isBeside(path) && this.#beside?.detector) || this.#detector;
  }

  readonly #isLog = (path: string): boolean => this.#findDetector(path).isLog(path);

  /** A file that is open at the end of a save is a database or a log. With plain write access, it may be the next save. */
  #noteHeld(): (path: string) => boolean {
    const open = findOpenForWriting(this.#pids);
    const isHeld = (path: string): boolean => (open.get(basename(path)) ?? "write") !== "write";
    this.#open.clear(isHeld);
    return isHeld;
  }

  #remember(): void {
    overwriteDisposable(this.#options.lastSaveFile, JSON.stringify(this.#begun.last));
  }
}
