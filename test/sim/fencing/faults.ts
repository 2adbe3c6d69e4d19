import type { Daemon } from "./daemon.ts";
import { KILL_MS } from "./times.ts";
import type { World } from "./world.ts";

/** The longest time that a fault lasts. */
export const FAULT_MS_MAX = 20_000;

/** The moments at which faults may strike. */
export type Moment =
  /**
   * A leader asks about a node that it does not hear, or is about to declare it lost or to give up its parts; or
   * the node got something to run.
   */
  | { readonly kind: "question" | "expiry" | "give-up" | "placed"; readonly node: number }
  /** The next witnesses have replaced the present ones. */
  | { readonly kind: "retired"; readonly node: null };

/**
 * A machine's number, or: the victim; the daemons that lead at that time; a witness that the victim can reach at that
 * time.
 */
type Whom = number | "victim" | "leader" | "holder";

type Strike = WorldStrike | MachineStrike;

type WorldStrike =
  /** Makes a node that runs something the victim. */
  | { readonly kind: "aim"; readonly at: number }
  /**
   * Cuts the victim off from the leader. It reaches just as many of its witnesses as it needs, and these change now and
   * then.
   */
  | { readonly kind: "shift" }
  /** Reconnects the victim with all daemons, or with all except one. */
  | { readonly kind: "mend"; readonly but?: Whom }
  /** Half of the commands reach the logs late, and others overtake them. */
  | { readonly kind: "slow disks"; readonly ms: number }
  | { readonly kind: "witnesses"; readonly members: readonly number[] };

type MachineStrike = { readonly whom: Whom } & (
  | {
      readonly kind: "cut";
      readonly from: Whom | "all";
      /** These stay connected. */
      readonly but?: readonly Whom[];
      /** `calls`: calls by this machine are refused, but calls to it are not. */
      readonly ways: "both" | "in" | "out" | "calls";
      readonly ms: number;
    }
  | { readonly kind: "halt" | "sleep"; readonly ms: number }
  /** The daemon ends, and starts again after `ms`. */
  | { readonly kind: "restart"; readonly ms: number }
  /** The machine is off for `ms`. With `toldAfterMs` somebody reports that to the leader. */
  | { readonly kind: "power"; readonly ms: number; readonly toldAfterMs: number | null }
  /** The machine leaves for good, unless the others need it. */
  | { readonly kind: "leave" }
);

/** Strikes at `atMs`, or at the first moment `on` after that, plus `afterMs`. */
export interface Fault {
  readonly atMs: number;
  readonly on?: Moment["kind"];
  readonly afterMs?: number;
  readonly strikes: readonly Strike[];
}

/** Lets the faults of a scenario strike. */
export class Faults {
  readonly #world: World;
  #armed: Fault[] = [];
  #victim = 0;

  constructor(world: World, faults: readonly Fault[]) {
    this.#world = world;
    for (const fault of faults) {
      world.timeline.after(fault.atMs, () => {
        if (fault.on === undefined) return this.#strike(fault);
        this.#armed.push(fault);
        world.timeline.after(
          FAULT_MS_MAX,
          () => (this.#armed = this.#armed.filter((each) => each !== fault)),
        );
      });
    }
  }

  meet({ kind, node }: Moment): void {
    const faults = this.#armed.filter(({ on }) => on === kind);
    this.#armed = this.#armed.filter(({ on }) => on !== kind);
    if (faults.length > 0) this.#victim = node ?? this.#victim;
    for (const fault of faults) {
      if (fault.afterMs === undefined) this.#strike(fault);
      else this.#world.timeline.after(fault.afterMs, () => this.#strike(fault));
    }
  }

  #strike({ strikes }: Fault): void {
    for (const strike of strikes) {
      this.#world.print(`fault: ${JSON.stringify(strike)}`);
      if (!("whom" in strike)) this.#strikeWorld(strike);
      else for (const struck of this.#find(strike.whom)) this.#strikeMachine(struck, strike);
    }
  }

  #strikeWorld(strike: WorldStrike): void {
    const { timeline, daemons, truth, network } = this.#world;
    switch (strike.kind) {
      case "aim": {
        const busy = [...truth.ranks].map(({ node }) => node);
        this.#victim = busy[strike.at % busy.length] ?? this.#victim;
        return;
      }
      case "shift":
        return this.#shift(this.#victim, timeline.nowMs + FAULT_MS_MAX);
      case "mend": {
        const but = strike.but === undefined ? [] : this.#find(strike.but);
        for (const daemon of daemons) if (!but.includes(daemon)) network.mend(this.#victim, daemon.id);
        return;
      }
      case "slow disks":
        this.#world.diskMs = strike.ms;
        return timeline.after(strike.ms, () => (this.#world.diskMs = 0));
      case "witnesses": {
        const members = strike.members.filter((member) => daemons[member]?.machine.hasDaemon);
        for (const { leader } of members.length > 0 ? daemons : [])
          leader?.propose({ kind: "witnesses", members });
        return;
      }
    }
  }

  #strikeMachine(struck: Daemon, strike: MachineStrike): void {
    const { timeline, truth, voters, raft, marks } = this.#world;
    const { machine, id } = struck;
    switch (strike.kind) {
      case "cut":
        return this.#cut(struck, strike);
      case "halt":
        return machine.halt(strike.ms);
      case "sleep":
        machine.sleep(strike.ms);
        // Until then its ranks were excused.
        return timeline.after(strike.ms + KILL_MS + 1, () => truth.compare());
      case "restart":
        struck.stop();
        return this.#later(struck, strike.ms, () => struck.start());
      case "power":
        struck.losePower();
        if (strike.toldAfterMs !== null)
          this.#later(struck, strike.toldAfterMs, () => this.#tellDead(struck));
        return this.#later(struck, strike.ms, () => struck.switchOn());
      case "leave":
        if (voters.includes(struck) || raft.newest.sets.some(({ members }) => members.includes(id))) return;
        marks.add("leave");
        struck.losePower();
    }
  }

  /** Empty if no daemon matches. */
  #find(whom: Whom): readonly Daemon[] {
    const { daemons, network, raft, timeline } = this.#world;
    const running = daemons.filter(({ machine }) => machine.hasDaemon);
    if (whom === "leader") return running.filter(({ leader }) => leader !== null);
    if (whom !== "holder")
      return running.filter(({ id }) => id === (whom === "victim" ? this.#victim : whom));
    const witnesses = raft.newest.sets.flatMap(({ members }) => members);
    const holding = running.filter(({ id, leader }) => {
      const isInReach = network.openSinceMs(this.#victim, id) < Infinity;
      return isInReach && witnesses.includes(id) && leader === null && id !== this.#victim;
    });
    const first = timeline.nowMs % Math.max(1, holding.length);
    return holding.slice(first, first + 1);
  }

  #cut({ id }: Daemon, { from, but = [], ways, ms }: Extract<Strike, { kind: "cut" }>): void {
    const { daemons, network } = this.#world;
    const friends = but.flatMap((whom) => this.#find(whom));
    for (const other of from === "all" ? daemons : this.#find(from))
      if (!friends.includes(other)) network.cut(id, other.id, ways, ms);
  }

  #shift(victim: number, untilMs: number): void {
    const { timeline, random, daemons, network } = this.#world;
    const forMs = Math.min(untilMs - timeline.nowMs, random.between(8_000, 14_000));
    if (forMs <= 0) return;
    const members = daemons[victim]?.node.lease.relied.members ?? [];
    let needed = Math.floor(members.length / 2) + (members.includes(victim) ? 0 : 1);
    for (const { id, leader } of random.shuffled(daemons)) {
      if (needed > 0 && leader === null && id !== victim && members.includes(id)) needed--;
      else network.cut(victim, id, "both", leader === null ? forMs : untilMs - timeline.nowMs);
    }
    timeline.after(forMs + 1, () => this.#shift(victim, untilMs));
  }

  /** Does nothing if something else has started the machine or its daemon meanwhile. */
  #later({ machine }: Daemon, delayMs: number, action: () => void): void {
    const { boot } = machine;
    this.#world.timeline.after(delayMs, () => {
      if (machine.boot === boot && !machine.hasDaemon) action();
    });
  }

  #tellDead({ id, machine }: Daemon): void {
    for (const { leader } of this.#world.daemons)
      leader?.propose({ kind: "dead", node: id, boot: machine.boot });
  }
}
