import { WHOLE_GPU } from "../../../model/job/gpu-part.ts";
import type { CommandExit } from "../../../daemon/executor/executor.ts";
import type { Verdict } from "../verdict.ts";

/** A process of a job that really runs on a machine, whatever the daemons believe. */
export interface Rank {
  readonly node: string;
  readonly job: number;
  readonly attempt: number;
  readonly command: string;
  /** The uuids of the GPUs that it uses. */
  readonly gpus: readonly string[];
  /** The address at which it expects the other ranks of its attempt. */
  readonly meetsAt: string;
  /** The share of each GPU that it was given, in thousandths. */
  readonly gpuThousandths: number;
}

/** What ended a rank, according to its shim, or the power failure of its machine. */
export type EndedBy = CommandExit["endedBy"] | "power";

/** `code` is null if the rank had no time to exit. */
type OnEnded = (rank: Rank, by: EndedBy, code: number | null) => void;

interface Observers {
  readonly onEnded: OnEnded;
  readonly onFrozen: (rank: Rank) => void;
  readonly onThawed: (rank: Rank) => void;
}

/** Knows which ranks really run, and on which GPUs. */
export class GroundTruth {
  readonly #verdict: Verdict;
  readonly #ranks = new Set<Rank>();
  /** The ranks whose GPUs are in use: those that run, and ended ones whose GPUs the driver has not released yet. */
  readonly #users = new Set<Rank>();
  readonly #log: (line: string) => void;
  readonly #frozen = new Set<Rank>();
  readonly #observers: Observers;

  constructor(verdict: Verdict, log: (line: string) => void, observers: Observers) {
    this.#verdict = verdict;
    this.#log = log;
    this.#observers = observers;
  }

  /** Those that are frozen too. */
  get ranks(): ReadonlySet<Rank> {
    return this.#ranks;
  }

  started(rank: Rank, isFrozen: boolean): void {
    this.#log(`+  ${nameOf(rank)}`);
    if (isFrozen) this.#frozen.add(rank);
    else this.#checkAlone(rank, "started");
    const missed = [...this.#ranks].find(
      (other) =>
        isSameAttempt(other, rank) && other.meetsAt !== rank.meetsAt && isTask(other) && isTask(rank),
    );
    if (missed !== undefined) {
      this.#verdict.fail(
        "J14 the ranks of an attempt meet on one network",
        `${nameOf(rank)} at ${rank.meetsAt}, ${nameOf(missed)} at ${missed.meetsAt}`,
      );
    }
    for (const gpu of rank.gpus) {
      const others = [...this.#users].filter(
        (other) => other.gpus.includes(gpu) && !isSameAttempt(other, rank),
      );
      const attempts = new Map(
        others.map((other) => [`${other.job}.${other.attempt}`, other.gpuThousandths]),
      );
      const given = [...attempts.values()].reduce((sum, one) => sum + one, rank.gpuThousandths);
      if (given > WHOLE_GPU) {
        this.#verdict.fail(
          "J5 no more of a GPU is used than there is",
          `${nameOf(rank)} started on ${gpu}, which these still used: ${others.map(nameOf).join(", ")}`,
        );
      }
      if (others.length > 0) this.#verdict.mark("GPU shared");
    }
    this.#ranks.add(rank);
    this.#users.add(rank);
  }

  ended(rank: Rank, by: EndedBy, code: number | null = null): void {
    this.#log(`-  ${nameOf(rank)}, by ${by}`);
    this.#ranks.delete(rank);
    this.#frozen.delete(rank);
    this.#observers.onEnded(rank, by, code);
  }

  frozen(rank: Rank): void {
    this.#log(`|| ${nameOf(rank)}`);
    this.#frozen.add(rank);
    this.#observers.onFrozen(rank);
  }

  thawed(rank: Rank): void {
    this.#log(`>  ${nameOf(rank)}`);
    this.#verdict.mark("rank thawed");
    this.#frozen.delete(rank);
    this.#checkAlone(rank, "was thawed");
    this.#observers.onThawed(rank);
  }

  /** The GPUs of the rank are free now. */
  released(rank: Rank): void {
    this.#users.delete(rank);
  }

  /** A rank of the attempt that runs on the node; undefined if there is none. */
  rankOf(node: string, job: number, attempt: number): Rank | undefined {
    return [...this.#ranks].find(
      (rank) => rank.node === node && rank.job === job && rank.attempt === attempt && !this.#frozen.has(rank),
    );
  }

  #checkAlone(rank: Rank, verb: string): void {
    for (const other of this.#ranks.difference(this.#frozen)) {
      if (other.job === rank.job && other.attempt !== rank.attempt) {
        this.#verdict.fail(
          "J4 attempts of one job never run at the same time",
          `${nameOf(rank)} ${verb} while ${nameOf(other)} ran`,
        );
      }
    }
  }
}

/** Tasks that prepare a node run before the network is chosen. */
export function isTask({ command }: Rank): boolean {
  return command.startsWith("task-");
}

function isSameAttempt(a: Rank, b: Rank): boolean {
  return a.job === b.job && a.attempt === b.attempt;
}

export function nameOf({ job, attempt, command, node }: Rank): string {
  return `${command} of ${job}.${attempt} on ${node}`;
}
