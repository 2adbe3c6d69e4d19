import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { HANG_MS } from "../../../runtime/testing/hang.ts";
import type { Gpu } from "../../../model/node/inventory.ts";
import type { Executor, PartHandle } from "../../executor/executor.ts";
import type { Member } from "../../mesh/members/directory.ts";
import { Agent } from "../agent.ts";
import {
  afterwards,
  commandsOf,
  fakeMachine,
  JOB,
  nodeFacts,
  temporaryFolder,
  TOKEN,
} from "./agent.fixture.ts";
import type { GpuUsers } from "../gpus/gpu-users.ts";
import { Lease } from "../link/lease.ts";
import type { AgentConnection } from "./scripted-leader.fixture.ts";
import { linesTo, ScriptedLeader } from "./scripted-leader.fixture.ts";
import { fullStorage } from "./job-storage.fixture.ts";

/** What stays when a daemon restarts. */
export interface Machine extends ReturnType<typeof fakeMachine> {
  /** Of node n1. */
  gpus: readonly Gpu[];
  /** Who uses them; a test may change it. */
  gpuUsers: GpuUsers;
  readonly dataDir: string;
  /** The lease of the newest daemon. */
  lease: Lease;
  readonly log: string[];
  /** Takes the place of the machine's own executor. */
  through?: Executor;
}

export function machineWith(...program: Parameters<typeof fakeMachine>): Machine {
  const gpuUsers = { kind: "known", users: [] } as const;
  return {
    ...fakeMachine(...program),
    gpus: [],
    gpuUsers,
    dataDir: temporaryFolder(),
    lease: new Lease(),
    log: [],
  };
}

/** Starts the daemon of node n1 on that machine. It calls the members in turn. */
export async function daemonOn(machine: Machine, ...members: readonly Member[]): Promise<Agent> {
  machine.lease = new Lease();
  const lines = linesTo(...members);
  const agent = await Agent.open({
    findNetwork: async () => ({ kind: "prepared" }),
    storage: fullStorage,
    self: "n1",
    lease: machine.lease,
    dataDir: machine.dataDir,
    executor: machine.through ?? machine.executor,
    ...lines,
    witnessGeneration: () => lines.directory.witnesses().generation,
    facts: () => nodeFacts("n1", machine.gpus),
    gpus: {
      users: async () => machine.gpuUsers,
      sample: () => null,
      idleMs: () => Infinity,
      refresh: async () => {},
    },
    paths: { rshProgram: "/opt/rsh", path: "/usr/bin:/bin", home: "/root" },
    bootClockMs: () => machine.clock.bootClockMs(),
    onLeftBehind: () => undefined,
    onWelcome: () => undefined,
    log: (line) => machine.log.push(line),
  });
  afterwards(() => agent.stop());
  agent.start();
  return agent;
}

/** A daemon with a leader, and the connection between them. */
export async function connected(...program: Parameters<typeof fakeMachine>): Promise<{
  readonly machine: Machine;
  readonly leader: ScriptedLeader;
  readonly agent: Agent;
  readonly line: AgentConnection;
}> {
  const machine = machineWith(...program);
  const leader = await ScriptedLeader.start();
  const agent = await daemonOn(machine, leader.member(1));
  return { machine, leader, agent, line: await leader.connection() };
}

/** Attempt 1 as the executor knows it. */
export function handleIn({ dataDir }: Machine, id = `${JOB}.1`): PartHandle {
  return { id, dir: join(dataDir, "jobs", id), token: TOKEN };
}

/** Waits until a command of that part was started. */
export async function commandStarts(machine: Machine, id: string): Promise<void> {
  const endMs = performance.now() + HANG_MS;
  while ((await commandsOf(machine.executor, id)).length === 0) {
    if (performance.now() > endMs) throw new Error(`no command of part ${id} was started`);
    await sleep(5);
  }
}
