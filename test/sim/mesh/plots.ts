import { standing } from "../../../model/node/witnesses.ts";
import type { MeshNode } from "./mesh-node.ts";
import type { Fault } from "./scenario.ts";
import type { World } from "./simulation.ts";

export type Plot = Extract<Fault, { readonly kind: "doze" | "shift" | "stutter" }>;

/** The building blocks of plots. */
export interface Means {
  readonly leader: () => MeshNode | undefined;
  readonly lag: (node: MeshNode, byMs: number, ms: number) => void;
  readonly cut: (ms: number, isCutOff: (from: MeshNode, to: MeshNode) => boolean) => void;
}

/** For how long all messages are slow before a daemon is stopped. */
const SLOW_MS = 2_000;
/** How long a worker reaches one set of witnesses. Longer than a lease. */
const SHIFT_MS = [7_000, 9_000] as const;
/** So short that a node does not close the connection, which it does after 3 s without an answer. */
const STOPPED_MS = 1_800;
const AWAKE_MS = 60;
const RESTART_MS = 50;

/**
 * Faults timed so that a worker relies on something that the leader does not count. A worker is a node that has ranks
 * and does not lead. Each plot leads to counterexamples in docs/internals/fencing.md.
 */
export class Plots {
  readonly #world: World;
  readonly #means: Means;
  /** For each node the witnesses that hold it. One of them restarts when a leader asks about the node. */
  readonly #unsettled = new Map<string, readonly MeshNode[]>();
  #isOver = false;

  constructor(world: World, means: Means) {
    this.#world = world;
    this.#means = means;
  }

  begin(plot: Plot, target: MeshNode): void {
    switch (plot.kind) {
      case "doze":
        return this.#doze(plot, target);
      case "shift": {
        const victim = this.#workerFrom(target);
        this.#world.verdict.mark("moved among the witnesses");
        return this.#shift(victim, plot, this.#world.clock.now + plot.ms);
      }
      case "stutter":
        return this.#stutter(plot, this.#workerFrom(target));
    }
  }

  /** Called when a leader asks the witnesses about this node. */
  questioned(name: string): void {
    const holder = this.#unsettled.get(name)?.find((each) => each.process !== null);
    this.#unsettled.delete(name);
    if (holder !== undefined) this.#after(0, () => holder.kill(RESTART_MS));
  }

  /** Cancels everything that is planned. */
  end(): void {
    this.#isOver = true;
    this.#unsettled.clear();
  }

  #doze({ byMs, stoppedMs, ms }: Extract<Plot, { kind: "doze" }>, target: MeshNode): void {
    const { nodes, verdict } = this.#world;
    for (const each of nodes) this.#means.lag(each, byMs, SLOW_MS);
    this.#after(SLOW_MS, () => {
      const victim = this.#workerFrom(target);
      verdict.mark("stopped over an answer");
      victim.pause(stoppedMs);
      // By then the messages in transit have arrived.
      this.#after(3 * byMs, () => this.#isolate(victim, [], ms));
    });
  }

  #shift(victim: MeshNode, plot: Extract<Plot, { kind: "shift" }>, untilMs: number): void {
    const { clock, consensus, nodes, random } = this.#world;
    const leftMs = untilMs - clock.now;
    const witnesses = consensus.view.mesh?.witnesses;
    if (leftMs <= 0 || witnesses === undefined) return;
    const members: readonly string[] = standing(witnesses)[0]?.members ?? [];
    const needed = Math.floor(members.length / 2) + (members.includes(victim.name) ? 0 : 1);
    const leader = this.#means.leader();
    const others = nodes.filter((each) => each !== victim && each !== leader && members.includes(each.name));
    const holders = random.shuffled(others).slice(0, needed);
    if (plot.restarts) this.#unsettled.set(victim.name, holders);
    const forMs = Math.min(leftMs, random.between(...SHIFT_MS));
    this.#isolate(victim, holders, forMs);
    this.#after(forMs, () => this.#shift(victim, plot, untilMs));
  }

  #stutter({ ms }: Extract<Plot, { kind: "stutter" }>, victim: MeshNode): void {
    const { verdict } = this.#world;
    const leader = this.#means.leader();
    if (leader === undefined || leader === victim) return;
    verdict.mark("replaced leader that hardly runs");
    const isInside = (node: MeshNode): boolean => node === leader || node === victim;
    this.#means.cut(ms, (from, to) => isInside(from) !== isInside(to));
    for (let atMs = 0; atMs < ms; atMs += STOPPED_MS + AWAKE_MS)
      this.#after(atMs, () => leader.pause(STOPPED_MS));
  }

  #after(ms: number, action: () => void): void {
    this.#world.clock.after(ms, () => {
      if (!this.#isOver) action();
    });
  }

  #isolate(victim: MeshNode, friends: readonly MeshNode[], ms: number): void {
    const isStranger = (node: MeshNode): boolean => node !== victim && !friends.includes(node);
    this.#means.cut(
      ms,
      (from, to) => (from === victim && isStranger(to)) || (to === victim && isStranger(from)),
    );
  }

  /** The first worker among all nodes, starting with this one; if there is none, this node. */
  #workerFrom(node: MeshNode): MeshNode {
    const { nodes, truth } = this.#world;
    const busy = new Set([...truth.ranks].map((rank) => rank.node));
    const inOrder = [...nodes.slice(node.number - 1), ...nodes.slice(0, node.number - 1)];
    return inOrder.find((each) => each !== this.#means.leader() && busy.has(each.name)) ?? node;
  }
}
