import { setTimeout as sleep } from "node:timers/promises";
import { supports } from "../../../model/format.ts";
import { isUnderMpirun } from "../../../model/job/ranks.ts";
import type { AssignedEntry } from "../ledger.ts";
import type { PartCommands } from "./part-commands.ts";
import type { PartContext } from "./part-context.ts";
import type { PartPlan } from "./part-plan.ts";
import { RankMark } from "./rank-mark.ts";

const LOOK_EVERY_MS = 100;

/** How the processes of a part that wait for the gang's savers are held and released. */
interface Hold {
  begin(): unknown;
  haveSaversEnded(): boolean | Promise<boolean>;
  release(): unknown;
}

/**
 * A node's side of the last step of a stop (shim/stop.sh). It tells the leader when its savers have ended, and releases the other processes
 * once the leader says that those of all nodes have. The next daemon repeats both.
 */
export class GangStop {
  readonly #context: Pick<PartContext, "onActivity" | "log">;
  readonly #hold: Hold | null;
  readonly #isAlone: boolean;
  readonly #watching: AbortSignal;
  #begun: Promise<unknown> | null = null;
  #haveSaversEnded = false;

  constructor(
    context: Pick<PartContext, "executor" | "onActivity" | "log">,
    { spec, attempt }: Pick<AssignedEntry, "spec" | "attempt">,
    { handle, owner }: Pick<PartPlan, "handle" | "owner">,
    commands: Pick<PartCommands, "ofJob" | "watching">,
  ) {
    const { executor } = context;
    const mark = new RankMark(handle.dir, owner);
    const ofShims: Hold = {
      begin: () => executor.holdStop(handle, true),
      haveSaversEnded: () => commands.ofJob().every((name) => executor.haveSaversEnded(handle, name)),
      release: () => executor.holdStop(handle, false),
    };
    const ofRanks: Hold = {
      begin: () => mark.tell("told"),
      haveSaversEnded: () => mark.haveAllEnded(),
      release: () => mark.tell("over"),
    };
    this.#context = context;
    this.#hold = supports(attempt, "resumeChoice") ? ofShims : isUnderMpirun(spec) ? ofRanks : null;
    this.#isAlone = attempt.parts.length === 1;
    this.#watching = commands.watching;
  }

  /** Whether the leader must know that this node's savers have ended. */
  get haveSaversEnded(): boolean {
    return this.#haveSaversEnded;
  }

  /** To be awaited before SIGTERM. Safe to repeat. Never rejects: the end of the grace period ends all processes in any case. */
  async begin(isOverOnAllNodes: boolean): Promise<void> {
    const hold = this.#hold;
    if (hold === null) return;
    if (this.#begun === null) {
      this.#begun = this.#try(() => hold.begin());
      void this.#begun.then(() => this.#try(() => this.#awaitSavers(hold)));
    }
    await this.#begun;
    if (isOverOnAllNodes) await this.#try(() => hold.release());
  }

  async #awaitSavers(hold: Hold): Promise<void> {
    while (!this.#watching.aborted && !(await hold.haveSaversEnded()))
      await sleep(LOOK_EVERY_MS, undefined, { ref: false });
    if (this.#isAlone) return void (await hold.release());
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
