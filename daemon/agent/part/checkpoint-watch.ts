import { watch } from "node:fs";
import { join } from "node:path";
import { CHECKPOINT_MARK_NAME, SAVE_BEGIN_NAME } from "../../../launch/layout.ts";
import { AT_MARK_MS } from "../../../model/job/declared-saves.ts";
import type { PartReport } from "../../../model/job/part-report.ts";
import { files } from "../../guarded-fs/files.ts";

/** The time between two looks. A prompt watch also reports one mark in that time at once. Each report is an entry in raft's log. */
export const LOOK_EVERY_MS = { lazy: 30_000, prompt: AT_MARK_MS / 2 };
/** All touches within this time cost one look. */
const GATHER_MS = 20;
/** Marks within this time belong to one save: each rank may touch the file. */
const SAME_SAVE_MS = 1_000;

type Saved = Extract<PartReport, { readonly kind: "saved" }>;
type Pace = keyof typeof LOOK_EVERY_MS;

/** Instants are Unix ms, and 0 for never. */
interface Marks {
  readonly markedAt: number;
  /** When the job last said that a save begins. */
  readonly beganAt: number;
  /** The time to the newest save from the one before, or from the start of the watch. */
  readonly gapMs: number;
  readonly hasMarkedBefore: boolean;
}

/** A save on shared storage that has ended with the file of `checkpointMark`. */
export interface NamedMark {
  /** Unix ms by the node's clock. */
  readonly at: number;
  /** The last listing without its named file began then, so later work may not be in it. */
  readonly unsavedFrom: number;
  /** Its last change, by the storage's clock. */
  readonly savedAt: number;
  /** The size of its named file. */
  readonly namedBytes?: number;
  /** The named file, relative to the directory. */
  readonly path?: string;
  /** The entries of the directory then, without logs and status files. */
  readonly paths: ReadonlySet<string>;
  readonly statusPaths: readonly string[];
}

/** Knows when a job last touched the file that says that its work is saved, and reports that. */
export class CheckpointWatch {
  readonly #folder: string;
  readonly #onSaved: (saved: Saved) => void;
  readonly #pace: Pace;
  readonly #everyMs: number;
  #watchedSince: number | null = null;
  /** The first and last mark of the newest save, and the last mark before those. */
  #save = { first: 0, last: 0, previous: 0 };
  #reported = 0;
  #named: NamedMark | null = null;
  #watching: AbortSignal | null = null;

  /** @param folder the folder of the attempt */
  constructor(folder: string, onSaved: (saved: Saved) => void, pace: Pace, everyMs = LOOK_EVERY_MS[pace]) {
    this.#folder = folder;
    this.#onSaved = onSaved;
    this.#pace = pace;
    this.#everyMs = everyMs;
  }

  /** Checks until the signal aborts. Only the first call has an effect. */
  begin(signal: AbortSignal): void {
    if (this.#watchedSince !== null || signal.aborted) return;
    this.#watchedSince = Date.now();
    this.#watching = signal;
    const timer = setInterval(() => this.#look(signal, true), this.#everyMs).unref();
    signal.addEventListener("abort", () => clearInterval(timer));
    if (this.#pace === "prompt") this.#followTouches(signal);
  }

  get named(): NamedMark | null {
    return this.#named;
  }

  /** The mark file takes over once the job touches it. */
  noteNamed(mark: NamedMark): void {
    if (this.#watching?.aborted !== false || this.#save.last > 0) return;
    this.#named = mark;
    if (mark.at >= this.#reported + this.#everyMs)
      this.#report({ markedAt: mark.at, beganAt: 0 }, mark.unsavedFrom);
  }

  async read(): Promise<Marks> {
    const at = await this.#touchedAt(CHECKPOINT_MARK_NAME);
    const beganAt = await this.#touchedAt(SAVE_BEGIN_NAME);
    if (at > this.#save.first + SAME_SAVE_MS) this.#save = { first: at, last: at, previous: this.#save.last };
    else if (at > this.#save.last) this.#save.last = at;
    const { first, last, previous } = this.#save;
    const gapMs = Math.max(0, first - Math.max(previous, this.#watchedSince ?? first));
    return { markedAt: last, beganAt, gapMs, hasMarkedBefore: previous > 0 };
  }

  #followTouches(signal: AbortSignal): void {
    let isGathering = false;
    let reportsFrom = 0;
    const look = (): void => {
      isGathering = false;
      const mayReport = performance.now() >= reportsFrom;
      if (mayReport) reportsFrom = performance.now() + this.#everyMs;
      this.#look(signal, mayReport);
    };
    const onChange = (_: unknown, name: string | null): void => {
      if (name !== CHECKPOINT_MARK_NAME || isGathering) return;
      isGathering = true;
      setTimeout(look, GATHER_MS).unref();
    };
    try {
      const folder = files.ownPath(this.#folder);
      if (folder !== null) watch(folder, { signal, persistent: false }, onChange).on("error", () => {});
    } catch {
      // The system has no watch left to give. The timer still finds the marks.
    }
  }

  /** After a failure, the next look finds the mark. */
  #look(signal: AbortSignal, mayReport: boolean): void {
    this.read().then(
      (marks) => (mayReport && !signal.aborted ? this.#report(marks) : undefined),
      () => undefined,
    );
  }

  #report({ markedAt: at, beganAt }: Pick<Marks, "markedAt" | "beganAt">, unsavedFrom?: number): void {
    if (at <= this.#reported) return;
    // Otherwise it is the beginning of an earlier save, or of the next one.
    const isTimed = beganAt > this.#reported && beganAt <= at;
    this.#reported = at;
    this.#onSaved({
      kind: "saved",
      at,
      ...(unsavedFrom && { unsavedFrom }),
      ...(isTimed && { tookMs: Math.max(1, at - beganAt) }),
    });
  }

  /** Unix ms; 0 for never. Most jobs make neither file. */
  async #touchedAt(name: string): Promise<number> {
    const found = await files.look(join(this.#folder, name));
    return found?.changedAt ?? 0;
  }
}
