import { setTimeout as sleep } from "node:timers/promises";
import type { PartHandle } from "../../executor/executor.ts";
import type { AssignedEntry } from "../ledger.ts";
import type { PartCommands } from "./part-commands.ts";
import type { PartContext } from "./part-context.ts";

const LOOK_EVERY_MS = 100;

/**
 * A node's side of the last step of a stop (shim/stop.sh). It tells the leader when its savers have ended, and releases the other processes
 * once the leader says that those of all nodes have. The next daemon repeats both.
 */
export class GangStop {
  readonly #context: Pick<PartContext, "executor" | "onActivity" | "log">;
  readonly #handle: PartHandle;
  readonly #commands: Pick<PartCommands, "ofJob" | "watching">;
  readonly #isAlone: boolean;
  /** Its job's servers wait for it too. */
  readonly #isComponent: boolean;
  #begun: Promise<unknown> | null = null;
  #haveSaversEnded = false;

  constructor(
    context: Pick<PartContext, "executor" | "onActivity" | "log">,
    { attempt, spec }: Pick<AssignedEntry, "attempt" | "spec">,
    handle: PartHandle,
    commands: Pick<PartCommands, "ofJob" | "watching">,
  ) {
    this.#context = context;
    this.#handle = handle;
    this.#commands = commands;
    this.#isAlone = attempt.parts.length === 1;
    this.#isComponent = spec.component !== undefined;
  }

  /** Whether the leader must know that this node's savers have ended. */
  get haveSaversEnded(): boolean {
    return this.#haveSaversEnded;
  }

  /** To be awaited before SIGTERM. Safe to repeat. Never rejects: the end of the grace period ends all processes in any case. */
  async begin(isOverOnAllNodes: boolean): Promise<void> {
    if (this.#begun === null) {
      this.#begun = this.#try(() => this.#hold(true));
      void this.#begun.then(() => this.#try(() => this.#awaitSavers()));
    }
    await this.#begun;
    if (isOverOnAllNodes) await this.#try(() => this.#hold(false));
  }

  #hold(isHeld: boolean): void {
    this.#context.executor.holdStop(this.#handle, isHeld);
  }

  async #awaitSavers(): Promise<void> {
    const hasEnded = (name: string): boolean => this.#context.executor.haveSaversEnded(this.#handle, name);
    while (!this.#commands.watching.aborted && !this.#commands.ofJob().every(hasEnded))
      await sleep(LOOK_EVERY_MS, undefined, { ref: false });
    if (this.#isAlone) this.#hold(false);
    if (this.#isAlone && !this.#isComponent) return;
    this.#haveSaversEnded = true;
    this.#context.onActivity?.();
  }

  async #try(step: () => unknown): Promise<void> {
    try {
      await step();
    } catch (error) {
      this.#context.log(`cannot hold a stop for the savers of other nodes: ${String(error)}`, "warn");
    }
  }
}
