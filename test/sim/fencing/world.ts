import { Random } from "../random.ts";
import { Daemon } from "./daemon.ts";
import { Faults } from "./faults.ts";
import type { Moment } from "./faults.ts";
import { Machine } from "./machine.ts";
import { Network } from "./network.ts";
import { Raft } from "./raft.ts";
import type { Scenario } from "./scenario.ts";
import { Timeline } from "./timeline.ts";
import { Truth } from "./truth.ts";

const JOIN_MS_MAX = 20_000;

/** A mesh with its machines and the network between them. */
export class World {
  readonly timeline = new Timeline();
  readonly random: Random;
  readonly network: Network;
  readonly raft: Raft;
  readonly truth: Truth;
  readonly daemons: readonly Daemon[];
  readonly voters: readonly Daemon[];
  /** The majority of the voters. */
  readonly majority: number;
  readonly nodeTimeoutMs: number;
  /** How late a command may reach a log. */
  diskMs = 0;
  /** The rare situations that have occurred. */
  readonly marks = new Set<string>();
  readonly #faults: Faults;
  readonly #print: (line: string) => void;

  constructor(scenario: Scenario, print: (line: string) => void) {
    const { seed, rates, voters, initialNodes, jobs, delayMs, faults } = scenario;
    this.#print = print;
    this.nodeTimeoutMs = scenario.nodeTimeoutMs;
    this.random = new Random(`world ${seed}`);
    const { timeline, random } = this;
    const machines = rates.map((rate, id) => new Machine(id, rate, timeline, random.fork(`machine ${id}`)));
    this.network = new Network(timeline, random.fork("network"), machines, delayMs);
    const initial = {
      index: 0,
      nodes: new Map(),
      jobs: jobs.map((size, id) => ({ id, size, attempt: 0, parts: [] })),
      sets: [{ number: 1, members: rates.map((_, id) => id).slice(0, initialNodes) }],
    };
    this.raft = new Raft(random.fork("raft"), initial, (command) => {
      this.print(`committed: ${JSON.stringify(command)}`);
      this.marks.add(command.kind);
      this.truth.compare();
      if (command.kind === "place") this.meet({ kind: "placed", node: command.parts[0]?.node ?? 0 });
      if (command.kind === "retire") this.meet({ kind: "retired", node: null });
    });
    this.truth = new Truth(this);
    this.daemons = machines.map((machine) => new Daemon(this, machine));
    this.voters = this.daemons.slice(0, voters);
    this.majority = Math.floor(voters / 2) + 1;
    for (const daemon of this.daemons)
      timeline.after(daemon.id < initialNodes ? 0 : random.next() * JOIN_MS_MAX, () => daemon.switchOn());
    this.#faults = new Faults(this, faults);
  }

  /** Tells the faults that wait for this moment. */
  meet(moment: Moment): void {
    this.#faults.meet(moment);
  }

  print(line: string): void {
    this.#print(`${(this.timeline.nowMs / 1_000).toFixed(3).padStart(7)} s  ${line}`);
  }
}
