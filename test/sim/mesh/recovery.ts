import { nameOf } from "./ground-truth.ts";
import type { Faults } from "./faults.ts";
import type { World } from "./simulation.ts";

const LOOK_EVERY_MS = 500;
/** A healthy mesh finishes all planned jobs in this time: together they need less than half of it. */
const LIVENESS_MS = 400_000;

/** Ends the faults, and waits until the mesh has finished all its work. */
export class Recovery {
  readonly #world: World;
  #isOver = false;
  #healedAt = 0;

  constructor(world: World, faults: Faults) {
    this.#world = world;
    world.clock.after(world.scenario.chaosMs, () => {
      faults.end();
      world.users.heal();
      world.cloud.heal();
      this.#healedAt = world.clock.now;
      this.#look();
    });
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  #look(): void {
    const { clock, verdict } = this.#world;
    const missing = this.#missing();
    if (missing === null) {
      this.#isOver = true;
    } else if (clock.now - this.#healedAt > LIVENESS_MS + this.#world.cloud.extraRecoveryMs) {
      verdict.fail("J13 a healthy mesh finishes its work", missing);
    } else {
      this.#world.users.clearSuspects();
      clock.after(LOOK_EVERY_MS, () => this.#look());
    }
  }

  #missing(): string | null {
    const { users, followers, cloud, nodes, truth, consensus } = this.#world;
    const unfinished = users.unfinished ?? followers.unfinished ?? cloud.unfinished;
    if (unfinished !== null) return unfinished;
    const leaders = nodes.filter(({ store }) => store?.leads === true);
    if (leaders.length !== 1) return `${leaders.length} daemons say that they lead`;
    const [rank] = truth.ranks;
    if (rank !== undefined) return `${nameOf(rank)} still runs`;
    const lost = [...consensus.view.nodes.values()].find(({ state }) => state.kind !== "ready");
    return lost === undefined ? null : `node ${lost.id} is ${lost.state.kind}`;
  }
}
