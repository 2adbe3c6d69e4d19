import { StoreError } from "../../daemon/state-store/store.ts";
import { testSpec } from "../../state/testing/cluster.fixture.ts";
import type { Faults, Running } from "./faults.ts";
import { Random } from "./random.ts";
import type { World } from "./simulation.ts";

const LOOK_MS = 100;
/** Enough for a split vote and a second election. */
const LEADERLESS_MS_MAX = 40_000;
/** A voter that has fallen behind may first need a snapshot, which takes a sync for each small chunk. */
const COMMITS_MS_MAX = 600_000;
const COMMITS_IN_A_ROW = 4;
const RESTART_MS = 300;
const SPEC = testSpec({ name: "job" });

export interface SlowDisks {
  /** How much longer each sync takes, for each replica. */
  readonly syncMs: readonly number[];
  readonly leaderFault: "kill" | "power cut" | "hung disk";
}

/** Null for a run without this stage. The replicas share one disk, or each has its own speed. */
export function drawSlowDisks(seed: number, replicas: number): SlowDisks | null {
  const random = new Random(`slow disks ${seed}`);
  if (!random.chance(0.4)) return null;
  const sharedMs = random.pick([null, null, 1_300, 3_000]);
  const syncMs = Array.from(
    { length: replicas },
    () => sharedMs ?? random.pick([0, 0, 400, 1_300, 3_000, 3_000]),
  );
  return { syncMs, leaderFault: random.pick(["kill", "power cut", "hung disk"] as const) };
}

/**
 * The last stage of some runs. The disks of a healthy group become slow for good, and the leader fails. The group must
 * elect a leader, which must then commit one request after another, each within the daemon's own timeout.
 */
export class SlowDiskStage {
  readonly #world: World;
  readonly #faults: Faults;
  readonly #onPassed: () => void;
  #requests = 0;

  constructor(world: World, faults: Faults, onPassed: () => void) {
    this.#world = world;
    this.#faults = faults;
    this.#onPassed = onPassed;
  }

  /** `canSpare` says whether the others are a quorum without this member. */
  begin({ syncMs, leaderFault }: SlowDisks, canSpare: (id: number) => boolean): void {
    const { replicas, verdict } = this.#world;
    verdict.mark("disks stay slow");
    for (const { id, disk } of replicas.values()) disk.slowDown(syncMs[id - 1] ?? 0);
    this.#demandLeader(this.#world.clock.now);
    this.#awaitCommits(1, ({ replica }) => {
      if (!canSpare(replica.id)) replica.crash(false, RESTART_MS);
      else if (leaderFault === "hung disk") replica.disk.hang();
      else replica.crash(leaderFault === "power cut", Infinity);
      this.#awaitCommits(COMMITS_IN_A_ROW, this.#onPassed);
    });
  }

  #demandLeader(lastLedAt: number): void {
    const { clock, verdict } = this.#world;
    if (clock.now - lastLedAt > LEADERLESS_MS_MAX)
      return verdict.fail("slow disks elect a leader", `not within ${LEADERLESS_MS_MAX} ms`);
    const isLed = this.#faults.running().some(({ store }) => store.position().role === "leader");
    const ledAt = isLed ? clock.now : lastLedAt;
    clock.after(LOOK_MS, () => this.#demandLeader(ledAt));
  }

  /** Waits until one leader has committed `count` requests in a row. A late candidate may still depose the first leader. */
  #awaitCommits(count: number, then: (leader: Running) => void): void {
    const { clock, verdict } = this.#world;
    const deadline = clock.now + COMMITS_MS_MAX;
    const startOver = (): void => void clock.after(LOOK_MS, () => commit(this.#faults.leader(), count));
    const commit = (leader: Running | undefined, left: number): void => {
      if (clock.now > deadline)
        return verdict.fail("slow disks elect a leader that commits", `not within ${COMMITS_MS_MAX} ms`);
      if (leader === undefined) return startOver();
      if (left === 0) return then(leader);
      this.#submit(leader, () => commit(leader, left - 1), startOver);
    };
    startOver();
  }

  #submit({ replica, store }: Running, onCommitted: () => void, onRefused: () => void): void {
    const { clock, states, verdict } = this.#world;
    const requestId = `slow-${++this.#requests}`;
    const at = Math.floor(clock.now);
    replica.process?.post("io", 0, () => {
      store.propose({ kind: "submitJob", at, requestId, spec: SPEC, submittedBy: "alice" }).then(
        (result) => {
          if (result.kind === "job") states.acknowledge(requestId, result.job);
          clock.after(LOOK_MS, onCommitted);
        },
        (error: unknown) => {
          if (error instanceof StoreError) onRefused();
          else verdict.fail("a store fails only with a StoreError", String(error));
        },
      );
    });
  }
}
