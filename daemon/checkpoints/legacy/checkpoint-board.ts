import type { Code } from "../../../model/job/job.ts";

/** What a node of a gang says about the steps that it has. */
export interface HeldCheckpoints {
  /** The finished steps that it holds, the newest last. */
  readonly held: string[];
  /** The step that it has copied last; empty for none. */
  readonly step: string;
  readonly content: Code | null;
  /** Its ranks may still save a step, or it is copying one. */
  readonly isBusy: boolean;
}

/** What the first node of the gang answers. */
export interface CheckpointChoice {
  /** The step to copy; empty for none. */
  readonly step: string;
  /** The complete steps whose copies are still needed, the newest last. */
  readonly kept: string[];
  /** Some node has said lately that it is busy. */
  readonly areBusy: boolean;
}

/** What holds before the first node has said anything. */
export const NO_CHOICE: CheckpointChoice = { step: "", kept: [], areBusy: false };

const KEPT_MAX = 2;
/** A node that says nothing for this long may be gone. */
const BUSY_MS = 4_000;

/**
 * The first node of a gang chooses which step all of its nodes copy: the newest that each of them holds. Nodes that chose by
 * themselves might copy steps that others skip, and then none would ever be complete.
 */
export class CheckpointBoard {
  readonly #nodes: number;
  readonly #offers = new Map<number, HeldCheckpoints>();
  /** When (`performance.now`) each busy node has last said so. */
  readonly #busyAt = new Map<number, number>();
  #chosen = "";
  #complete: readonly string[] = [];

  constructor(nodes: number) {
    this.#nodes = nodes;
  }

  get choice(): CheckpointChoice {
    const areBusy = this.#busyAt.values().some((at) => performance.now() - at < BUSY_MS);
    return { step: this.#chosen, kept: [...this.#complete], areBusy };
  }

  take(part: number, offer: HeldCheckpoints): CheckpointChoice {
    if (part < 0 || part >= this.#nodes) return this.choice;
    this.#offers.set(part, offer);
    if (offer.isBusy) this.#busyAt.set(part, performance.now());
    else this.#busyAt.delete(part);
    if (this.#chosen === "" || !this.#isHeldByAll(this.#chosen)) this.#choose();
    return this.choice;
  }

  /** What each node has copied of the chosen step; null while some node has not. */
  get parts(): readonly Code[] | null {
    if (this.#chosen === "") return null;
    const parts: Code[] = [];
    for (let part = 0; part < this.#nodes; part++) {
      const offer = this.#offers.get(part);
      if (offer?.step !== this.#chosen || offer.content === null) return null;
      parts.push(offer.content);
    }
    return parts;
  }

  /** The leader knows that this step is complete. */
  completed(step: string): void {
    this.#complete = [...this.#complete.filter((name) => name !== step), step].slice(-KEPT_MAX);
    this.#choose();
  }

  #choose(): void {
    const held = this.#offers.get(0)?.held ?? [];
    const newer = held.slice(held.indexOf(this.#complete.at(-1) ?? "") + 1);
    this.#chosen = newer.findLast((step) => this.#isHeldByAll(step)) ?? "";
  }

  #isHeldByAll(step: string): boolean {
    if (this.#offers.size < this.#nodes) return false;
    return [...this.#offers.values()].every(({ held }) => held.includes(step));
  }
}
