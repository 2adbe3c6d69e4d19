import type { MeshNode } from "./mesh-node.ts";
import { Plots } from "./plots.ts";
import type { Plot } from "./plots.ts";
import type { Fault } from "./scenario.ts";
import type { World } from "./simulation.ts";

type Ambush = Extract<Fault, { readonly kind: "ambush" }>;
type FaultOfOne = Exclude<Fault, Plot | { readonly kind: "split" | "hand over" | "ambush" }>;
type Ways = Extract<Fault, { readonly kind: "isolate" }>["ways"];

/** Lets the faults of a scenario strike, and ends them. */
export class Faults {
  readonly #world: World;
  readonly #ambushes: Ambush[] = [];
  readonly #plots: Plots;

  constructor(world: World) {
    this.#world = world;
    this.#plots = new Plots(world, {
      leader: () => this.#leader(),
      lag: (node, byMs, ms) => this.#lag(node, byMs, ms),
      cut: (ms, isCutOff) => this.#cut(ms, isCutOff),
    });
    for (const fault of world.scenario.faults) world.clock.after(fault.atMs, () => this.#strike(fault));
  }

  elected(number: number): void {
    const ambush = this.#ambushes.shift();
    const node = this.#world.nodes[number - 1];
    if (ambush === undefined || node === undefined) return;
    const { how, delayMs, ms } = ambush;
    this.#world.verdict.mark("new leader struck");
    this.#world.clock.after(delayMs, () => {
      if (how === "isolate") this.#cut(ms, (from, to) => from === node || to === node);
      else this.#strikeAt(node, { kind: how, atMs: 0, target: number, ms });
    });
  }

  /** Called when a leader asks the witnesses about this node. */
  questioned(name: string): void {
    this.#plots.questioned(name);
  }

  /** Starts all machines, reconnects them, and lets no further fault strike. */
  end(): void {
    this.#world.log("!  healed");
    const { network, nodes } = this.#world;
    this.#ambushes.length = 0;
    this.#plots.end();
    network.links.heal();
    for (const node of nodes) {
      node.disk.heal();
      node.resume();
      node.boot();
      node.start();
    }
  }

  #strike(fault: Fault): void {
    const { nodes, verdict, log } = this.#world;
    log(`!  ${JSON.stringify(fault)}`);
    switch (fault.kind) {
      case "hand over":
        return void this.#leader()?.store?.transferLeader();
      case "ambush":
        this.#ambushes.push(fault);
        return undefined;
      case "split": {
        const isInside = (node: MeshNode): boolean => fault.group.includes(node.number);
        verdict.mark("partition");
        return this.#cut(fault.ms, (from, to) => isInside(from) !== isInside(to));
      }
      default: {
        const node = fault.target === 0 ? this.#leader() : nodes[fault.target - 1];
        if (node === undefined) return;
        if (fault.kind === "doze" || fault.kind === "shift" || fault.kind === "stutter")
          this.#plots.begin(fault, node);
        else this.#strikeAt(node, fault);
      }
    }
  }

  #strikeAt(node: MeshNode, fault: FaultOfOne): void {
    const { network, nodes, users, clock, verdict } = this.#world;
    switch (fault.kind) {
      case "kill":
        verdict.mark("daemon killed");
        return node.kill(fault.ms);
      case "power":
        verdict.mark("machine rebooted");
        node.loseSupply(fault.ms);
        if (fault.isConfirmed) users.confirmDead(node);
        return undefined;
      case "pause":
        verdict.mark("daemon stopped");
        return node.pause(fault.ms);
      case "isolate":
        verdict.mark(fault.ways === "both" ? "partition" : "one-way partition");
        return this.#cut(fault.ms, (from, to) => isCut(node, fault.ways, from, to));
      case "cut off leader": {
        const leader = this.#leader();
        verdict.mark("cut off from the leader only");
        return this.#cut(fault.ms, (from, to) => {
          return (from === leader || to === leader) && isCut(node, fault.ways, from, to);
        });
      }
      case "lag":
        return this.#lag(node, fault.byMs, fault.ms);
      case "fade":
        verdict.mark("link lost bit by bit");
        this.#lag(node, fault.byMs, fault.fadingMs);
        clock.after(fault.fadingMs, () => {
          this.#cut(fault.ms, (from, to) => from === node || to === node);
        });
        return undefined;
      case "drain":
        return users.drain(node, fault.deadlineMs, fault.ms);
      case "reset":
        for (const other of nodes) if (other !== node) network.reset(node.name, other.name);
        return undefined;
      case "wall jump":
        return node.machine.setWall(fault.byMs);
    }
  }

  #leader(): MeshNode | undefined {
    const { consensus, nodes } = this.#world;
    return nodes[(consensus.leader ?? 1) - 1];
  }

  #lag(node: MeshNode, byMs: number, ms: number): void {
    const { network, nodes, clock } = this.#world;
    const set = (lagMs: number): void => {
      for (const other of nodes) {
        if (other === node) continue;
        network.links.lag(node.name, other.name, lagMs);
        network.links.lag(other.name, node.name, lagMs);
      }
    };
    set(byMs);
    clock.after(ms, () => set(0));
  }

  #cut(ms: number, isCutOff: (from: MeshNode, to: MeshNode) => boolean): void {
    const { network, nodes, clock } = this.#world;
    const links = nodes.flatMap((from) =>
      nodes.filter((to) => from !== to && isCutOff(from, to)).map((to) => [from.name, to.name] as const),
    );
    for (const [from, to] of links) network.links.block(from, to);
    clock.after(ms, () => {
      for (const [from, to] of links) network.links.unblock(from, to);
    });
  }
}

function isCut(node: MeshNode, ways: Ways, from: MeshNode, to: MeshNode): boolean {
  return (ways !== "in" && from === node) || (ways !== "out" && to === node);
}
