import type { Failure } from "../verdict.ts";
import type { Rank } from "./rank.ts";
import { isFree } from "./state.ts";
import { DRIFT, LEASE_MS } from "./times.ts";
import type { World } from "./world.ts";

/** How long a node and its witnesses must have been able to talk before the pause of a rank counts as a violation. */
const IN_TOUCH_MS = 2 * LEASE_MS;

/** What really runs, which no daemon can know, and the checks that depend on it. */
export class Truth {
  readonly #world: World;
  readonly #ranks = new Set<Rank>();
  failure: Failure | null = null;

  constructor(world: World) {
    this.#world = world;
  }

  get ranks(): ReadonlySet<Rank> {
    return this.#ranks;
  }

  started(rank: Rank): void {
    this.#world.print(`starts: ${nameOf(rank)}`);
    this.#ranks.add(rank);
    this.compare();
  }

  ended(rank: Rank, why: string): void {
    this.#world.print(`ends by ${why}: ${nameOf(rank)}`);
    this.#ranks.delete(rank);
  }

  frozen(rank: Rank, witnesses: readonly number[]): void {
    this.#world.print(`frozen: ${nameOf(rank)}`);
    if (this.#wasInTouch(rank, witnesses))
      this.#fail("a node in touch with more than half of the witnesses pauses no rank", nameOf(rank));
  }

  thawed(rank: Rank): void {
    this.#world.print(`thawed: ${nameOf(rank)}`);
    this.#world.marks.add("thaw");
    this.compare();
  }

  /** Call this when there is something new to compare: a rank starts or is thawed, a machine wakes up, or a session is given up. */
  compare(): void {
    const ranks = [...this.#ranks].filter(({ isExcused, isFrozen }) => !isExcused && !isFrozen);
    const { jobs } = this.#world.raft.newest;
    for (const [at, one] of ranks.entries()) {
      const job = jobs.find(({ id }) => id === one.job);
      const isGivenUp = job === undefined || job.attempt !== one.attempt || job.parts.length === 0;
      if (isGivenUp) this.#fail("no rank of an ended attempt runs", nameOf(one));
      for (const other of ranks.slice(at + 1)) {
        const names = `${nameOf(one)}, ${nameOf(other)}`;
        if (one.job === other.job && one.attempt !== other.attempt)
          this.#fail("two attempts of a job never run at the same time", names);
        if (one.node === other.node) this.#fail("a GPU is never used by two attempts", names);
      }
    }
  }

  /** Checks that nothing waits for a lost node, and that everything that fits runs. */
  expectWork(gone: ReadonlySet<number>): void {
    const state = this.#world.raft.newest;
    const free = [...state.nodes].filter(([node, { session }]) => isFree(state, node, session)).length;
    for (const { id, size, attempt, parts } of state.jobs) {
      const runs = [...this.#ranks].filter(
        ({ job, node, isFrozen }) => job === id && !isFrozen && !gone.has(node),
      ).length;
      if (runs < size && (parts.length > 0 || size <= free))
        this.#fail("a lost gang runs again soon", `job ${id} attempt ${attempt}`);
    }
  }

  #fail(invariant: string, detail: string): void {
    this.failure ??= { invariant, detail, atMs: this.#world.timeline.nowMs };
  }

  /** Whether the node and more than half of its witnesses could talk all the time. */
  #wasInTouch({ node, startedAtMs }: Rank, witnesses: readonly number[]): boolean {
    const { daemons, network, timeline } = this.#world;
    const sinceMs = timeline.nowMs - IN_TOUCH_MS;
    const wasWell = (id: number): boolean => (daemons[id]?.machine.wellSinceMs ?? Infinity) < sinceMs;
    const holding = witnesses.filter((id) => {
      const isOpenForMs = daemons[id]?.witness.isOpenForMs ?? 0;
      return wasWell(id) && isOpenForMs > DRIFT * IN_TOUCH_MS && network.openSinceMs(node, id) < sinceMs;
    });
    return startedAtMs < sinceMs && wasWell(node) && 2 * holding.length > witnesses.length;
  }
}

function nameOf({ job, attempt, node }: Rank): string {
  return `job ${job} attempt ${attempt} on node ${node}`;
}
