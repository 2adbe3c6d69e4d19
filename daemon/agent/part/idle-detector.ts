import { formatInstant } from "../../../model/text/instant.ts";
import { isUnderMpirun, ranksOfPart } from "../../../model/job/ranks.ts";
import type { AssignedEntry } from "../ledger.ts";

/** Share of one CPU. Threads that only check from time to time whether there is work use less. */
export const BUSY_SHARE_MIN = 0.01;

/** What a command has done since it started. */
export interface Work {
  readonly outputBytes: number;
  readonly cpuMs: number;
}

/** The use of a part's GPUs. */
export interface GpuActivity {
  /** How long none of them has computed. A GPU that is busy at near idle power does not compute, it waits. */
  readonly idleMs: number;
  /** One of them computes or waits now. Its rank then spins on a CPU either way, so CPU time shows no progress. */
  readonly isBusy: boolean;
}

/** What was last seen of a command. */
interface Sight {
  /** Null if it could not be measured, which proves nothing. */
  readonly work: Work | null;
  readonly at: number;
  /** When it was last seen to have done something. */
  readonly movedAt: number;
}

/** What a node reports on its part of a running job. */
export interface PartIdleness {
  /** Which commands have done nothing for long; empty where the part has none. */
  readonly text: string;
  /** When anything of the part last did something, Unix ms, if that is long ago; else 0. */
  readonly stillSinceMs: number;
  /** The text says that a rank seems to have failed while the others wait for it. */
  readonly rankFailed?: true;
}

/**
 * Decides from regular measurements whether the commands of one part still do something. Its instants are ms of a clock
 * that nobody can set.
 */
export class IdleDetector {
  readonly #entry: Pick<AssignedEntry, "spec" | "partIndex">;
  readonly #hangAfterMs: number;
  #sights: ReadonlyMap<string, Sight> = new Map();
  #lookedAt: number;
  #movedAt: number;
  #isGpuBusy = false;

  constructor(entry: Pick<AssignedEntry, "spec" | "partIndex">, hangAfterMs: number, now: number) {
    this.#entry = entry;
    this.#hangAfterMs = hangAfterMs;
    this.#lookedAt = now;
    this.#movedAt = now;
  }

  /** Nothing of the part has made progress for the time that counts as a hang. */
  get isStill(): boolean {
    return this.#isLongAgo(this.#movedAt);
  }

  /** @param found the work of each command that runs now */
  look(now: number, found: ReadonlyMap<string, Work | null>, gpus: GpuActivity): void {
    const isSilent = [...found].every(
      ([name, work]) => work !== null && work.outputBytes === this.#sights.get(name)?.work?.outputBytes,
    );
    this.#lookedAt = now;
    this.#isGpuBusy = gpus.isBusy;
    this.#sights = new Map([...found].map(([name, work]) => [name, this.#sightOf(name, work)]));
    const hasMoved = gpus.isBusy ? !isSilent : this.#sights.values().some(({ movedAt }) => movedAt === now);
    this.#movedAt = hasMoved ? now : Math.max(this.#movedAt, now - gpus.idleMs);
  }

  /** The work since the last look does not count as progress: the daemon has caused it. */
  disregard(now: number, found: ReadonlyMap<string, Work | null>): void {
    this.#sights = new Map(
      [...this.#sights].map(([name, { movedAt }]) => [
        name,
        { work: found.get(name) ?? null, at: now, movedAt },
      ]),
    );
  }

  /**
   * Null while every command does something.
   *
   * @param clockStart when the clock of `look` was at 0, Unix ms
   */
  activity(clockStart: number): PartIdleness | null {
    const still = [...this.#sights]
      .filter(([, { movedAt }]) => this.#isLongAgo(movedAt))
      .toSorted(([, one], [, other]) => one.movedAt - other.movedAt);
    const stillSinceMs = this.isStill ? Math.round(clockStart + this.#movedAt) : 0;
    const [first] = still;
    if (first === undefined) {
      const waiting = `no output since ${formatInstant(stillSinceMs)}, while the GPUs look busy but draw near-idle power`;
      return this.isStill ? { text: this.#isGpuBusy ? waiting : "", stillSinceMs } : null;
    }
    const [name, { movedAt }] = first;
    const rest = still.length === 1 ? "" : `; the same from ${still.length - 1} more`;
    const text = `no output or CPU time from ${this.#describe(name)} since ${formatInstant(Math.round(clockStart + movedAt))}${rest}`;
    return { text, stillSinceMs };
  }

  #isLongAgo(at: number): boolean {
    return this.#lookedAt - at >= this.#hangAfterMs;
  }

  #sightOf(name: string, work: Work | null): Sight {
    const [at, last] = [this.#lookedAt, this.#sights.get(name)];
    const isStill =
      work !== null &&
      last?.work?.outputBytes === work.outputBytes &&
      Math.abs(work.cpuMs - last.work.cpuMs) < (at - last.at) * BUSY_SHARE_MIN;
    return { work, at, movedAt: isStill ? last.movedAt : at };
  }

  /** All that mpirun starts on a node is one command there; on the first node it is mpirun itself. */
  #describe(command: string): string {
    const { spec, partIndex } = this.#entry;
    if (!isUnderMpirun(spec))
      return command.startsWith("task-") ? command : "the command launched from the first node";
    const { first, count } = ranksOfPart(spec, partIndex);
    return count > 1 ? `ranks ${first} to ${first + count - 1}` : `rank ${first}`;
  }
}
