import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage } from "../../../runtime/errors.ts";
import type { Logger } from "../../../runtime/logger.ts";
import { SerialQueue } from "../../../runtime/serial-queue.ts";
import type { Code } from "../../../model/job/job.ts";
import { files } from "../../guarded-fs/files.ts";
import type { FinishedCheckpoint } from "./finished-checkpoints.ts";
import { NO_CHOICE, type CheckpointChoice, type HeldCheckpoints } from "./checkpoint-board.ts";
import { CheckpointChanged, type CheckpointFiles } from "./checkpoint-files.ts";

/** At the end of an attempt: how long the other nodes may be silent. */
const IDLE_MS_MAX = 4_000;
const FINISH_LOOK_MS = 50;
/** Steps that are held while another one is copied. The job may remove them before their turn. */
const HELD_MAX = 8;

export interface CheckpointCopierOptions {
  readonly files: Pick<CheckpointFiles, "finished" | "held" | "hold" | "release" | "pack">;
  /** The file that the job touches when it has saved. */
  readonly mark: string;
  /** No other node saves a part, so the job may use the same name for each step. */
  readonly isAlone: boolean;
  /** Stores a copy on this node and on another one. */
  readonly store: (chunks: AsyncIterable<Buffer>) => Promise<Code>;
  /** Removes copies that nobody needs any more. */
  readonly forget: (blobStore: readonly Code[]) => Promise<void>;
  /** Tells the first node of the gang what this node has, and learns what to copy next. */
  readonly exchange: (offer: HeldCheckpoints) => Promise<CheckpointChoice>;
  readonly everyMs: number;
  readonly log: Logger;
}

interface HeldStep {
  /** The same on all nodes that save a part of the step. */
  readonly key: string;
  readonly place: number;
  readonly step: FinishedCheckpoint;
}

interface MadeCopy {
  readonly key: string;
  readonly content: Code;
}

/** The name of a step that a key stands for. */
export function checkpointName(key: string): string {
  return key.split("/", 1)[0] ?? "";
}

/** Copies the steps that a job saves on one node, while the job runs. */
export class CheckpointCopier {
  readonly #options: CheckpointCopierOptions;
  #markedAt = 0;
  /** The newest last; null until it is known what this daemon held before its last restart. */
  #held: readonly HeldStep[] | null = null;
  /** Older steps are those with which the attempt began, or of no use any more. */
  #newestAt = 0;
  /** The copies that this node has made and not removed, the newest last. */
  #made: readonly MadeCopy[] = [];
  #choice: CheckpointChoice = NO_CHOICE;
  readonly #ending = new AbortController();
  #isCopying = false;
  #hasFailed = false;
  /** Until when the ranks of other nodes may still save; null while those of this node run. */
  #savingUntil: number | null = null;
  /** When something was last copied or chosen, or another node was busy. */
  #movedAt = 0;
  #said = "";
  readonly #scans = new SerialQueue();

  constructor(options: CheckpointCopierOptions) {
    this.#options = options;
  }

  start(): void {
    void this.#repeat(() => this.look());
    void this.#repeat(() => this.share());
  }

  /**
   * Ends. Unless the job's work is done, it copies the newest step first, as long as that goes on.
   *
   * @param graceMs how much longer the ranks of other nodes may take to save their parts of that step
   */
  async finish(isDone: boolean, graceMs: number): Promise<void> {
    if (!isDone) {
      await this.look().catch(() => undefined);
      this.#movedAt = performance.now();
      this.#savingUntil = this.#movedAt + graceMs;
      while (!this.#isNewestSafe && this.#goesOn) await sleep(FINISH_LOOK_MS);
    }
    this.#ending.abort();
  }

  /** A copy that fails is tried again only as long as ranks may save. */
  get #goesOn(): boolean {
    const now = performance.now();
    if (this.#hasFailed && now > (this.#savingUntil ?? Infinity)) return false;
    return this.#isCopying || now - this.#movedAt < IDLE_MS_MAX;
  }

  get #isNewestSafe(): boolean {
    const newest = this.#held?.at(-1);
    return newest === undefined || this.#choice.kept.at(-1) === newest.key;
  }

  /** Holds the steps that have been finished since the last call. Calls take turns, because they use the same draft folder. */
  look(): Promise<void> {
    return this.#scans.run(() => this.#holdNewSteps());
  }

  async #holdNewSteps(): Promise<void> {
    const { files: own, mark } = this.#options;
    if (this.#held === null) {
      const { begunAt, steps: kept } = await own.held();
      this.#newestAt = Math.max(begunAt, ...kept.map(({ step }) => step.writtenAt));
      this.#held = kept.map(({ place, step }) => this.#heldAt(place, step));
    }
    const markedAt = (await files.look(mark))?.changedAt ?? 0;
    if (markedAt === this.#markedAt) return;
    const { steps, hasNotes } = await own.finished(mark);
    // Notes speak of the newest step only.
    const newer = steps
      .filter((step) => step.writtenAt > this.#newestAt && !this.#isHeld(step))
      .slice(hasNotes ? -1 : -HELD_MAX);
    const first = Math.max(0, ...this.#held.map(({ place }) => place)) + 1;
    const added: HeldStep[] = [];
    // The newest first, because the job removes the oldest.
    for (const [nth, step] of [...newer.entries()].toReversed())
      if (await own.hold(step, first + nth, hasNotes ? mark : null))
        added.unshift(this.#heldAt(first + nth, step));
    this.#held = [...this.#held, ...added];
    this.#newestAt = added.at(-1)?.step.writtenAt ?? this.#newestAt;
    this.#markedAt = markedAt;
  }

  /** Copies the step that the first node has chosen. */
  async share(): Promise<void> {
    const { everyMs, exchange, files: own, store } = this.#options;
    await this.#follow(await exchange(this.#offer()));
    const step = this.#held?.find(({ key }) => key === this.#choice.step);
    if (step === undefined || this.#made.at(-1)?.key === step.key) return;
    this.#isCopying = true;
    // Nodes with smaller parts wait as long as they hear of this one.
    const heartbeat = setInterval(() => void exchange(this.#offer()).catch(() => undefined), everyMs);
    try {
      const content = await store(own.pack(step.place, step.step, this.#ending.signal));
      this.#made = [...this.#made, { key: step.key, content }];
      this.#hasFailed = false;
    } catch (error) {
      this.#hasFailed = true;
      if (error instanceof CheckpointChanged) this.#held = (this.#held ?? []).filter((one) => one !== step);
      throw error;
    } finally {
      clearInterval(heartbeat);
      this.#isCopying = false;
      this.#movedAt = performance.now();
    }
    await this.#follow(await exchange(this.#offer()));
  }

  #offer(): HeldCheckpoints {
    const copied = this.#made.at(-1);
    const held = (this.#held ?? []).map(({ key }) => key);
    const isBusy = this.#savingUntil === null || this.#isCopying;
    return { held, step: copied?.key ?? "", content: copied?.content ?? null, isBusy };
  }

  #heldAt(place: number, step: FinishedCheckpoint): HeldStep {
    return { key: this.#keyOf(step), place, step };
  }

  #isHeld(step: FinishedCheckpoint): boolean {
    return this.#held?.some(({ key }) => key === this.#keyOf(step)) === true;
  }

  #keyOf({ name, version }: FinishedCheckpoint): string {
    return this.#options.isAlone ? `${name}/${version}` : name;
  }

  async #follow(choice: CheckpointChoice): Promise<void> {
    const now = performance.now();
    const isWorthWaiting = choice.areBusy && (choice.step !== "" || now < (this.#savingUntil ?? 0));
    if (choice.step !== this.#choice.step || isWorthWaiting) this.#movedAt = now;
    this.#choice = choice;
    await this.#tidy(choice);
  }

  /** Steps before the newest complete one, and their copies, are of no use. */
  async #tidy({ step, kept }: CheckpointChoice): Promise<void> {
    const held = this.#held ?? [];
    const newest = held.findIndex(({ key }) => key === kept.at(-1));
    const old = held.slice(0, Math.max(newest, held.length - HELD_MAX, 0)).filter(({ key }) => key !== step);
    this.#held = held.length === 0 ? this.#held : held.filter((one) => !old.includes(one));
    await this.#options.files.release(old.map(({ place }) => place));
    const isOld = ({ key }: MadeCopy, nth: number): boolean =>
      kept.length > 0 && key !== step && !kept.includes(key) && nth < this.#made.length - 1;
    const gone = this.#made.filter(isOld);
    this.#made = this.#made.filter((one) => !gone.includes(one));
    const stillUsed = new Set(this.#made.map(({ content }) => content.id));
    await this.#options.forget(gone.map(({ content }) => content).filter(({ id }) => !stillUsed.has(id)));
  }

  async #repeat(work: () => Promise<void>): Promise<void> {
    const { signal } = this.#ending;
    while (!signal.aborted) {
      await work().catch((error: unknown) => {
        const why = errorMessage(error);
        if (!signal.aborted && why !== this.#said) this.#options.log(why);
        this.#said = why;
      });
      await sleep(this.#options.everyMs, undefined, { signal, ref: false }).catch(() => undefined);
    }
  }
}
