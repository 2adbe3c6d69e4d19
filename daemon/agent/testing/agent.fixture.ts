import { mkdtempSync } from "node:fs";
import { rm } from "node:fs/promises";
import { createServer } from "node:net";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { FORMAT } from "../../../model/format.ts";
import { jobId, nodeId, poolId, session } from "../../../model/ids.ts";
import type { Gpu } from "../../../model/node/inventory.ts";
import type { Attempt, JobSpec } from "../../../model/job/job.ts";
import type { Toolkit } from "../../../model/job/toolkit.ts";
import type { NodeFacts } from "../../../model/node/node.ts";
import type { CommandSpec, Executor } from "../../executor/executor.ts";
import type { FakeProgram } from "../../executor/testing/fake-executor.ts";
import { FakeExecutor } from "../../executor/testing/fake-executor.ts";
import { ManualClock } from "../../executor/testing/manual-clock.ts";
import { PROGRAM_CHECK } from "../part/hooks/job-commands.ts";
import type { AssignedEntry } from "../ledger.ts";

/** Runs until it is ended, and exits on TERM. */
export const RUNS: FakeProgram = { runsForMs: null, code: 0, onTerm: "end" };
/** Succeeds after a second. */
export const SUCCEEDS: FakeProgram = { runsForMs: 1_000, code: 0, onTerm: "end" };

export const JOB = jobId(7);
/** The end of an attempt kills every process of the machine that carries its token, and test files run side by side. */
export const TOKEN = `token-${process.pid}-of-an-attempt-in-a-test`;

const cleanups: (() => unknown)[] = [];

/** Adds a step to `cleanUp`. */
export function afterwards(cleanup: () => unknown): void {
  cleanups.push(cleanup);
}

/** Undoes what the fixtures have set up, newest first. For the `afterEach` or `afterAll` of a test file. */
export async function cleanUp(): Promise<void> {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
}

/** A folder that `cleanUp` removes, after what is still being written into it. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-agent-"));
  afterwards(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }));
  return folder;
}

const AT_ONCE: FakeProgram = { runsForMs: 0, code: 0, onTerm: "end" };

/** A machine without processes, on which every command of a job runs `program`. It has all programs. */
export function fakeMachine(program: (command: CommandSpec) => FakeProgram = () => RUNS): {
  readonly clock: ManualClock;
  readonly executor: FakeExecutor;
} {
  const clock = new ManualClock();
  const programOf = (command: CommandSpec) => (command.name === PROGRAM_CHECK ? AT_ONCE : program(command));
  return { clock, executor: new FakeExecutor({ clock, program: programOf }) };
}

/** Names of the commands that were ever started for that part. */
export async function commandsOf(executor: Executor, id: string): Promise<readonly string[]> {
  const found = (await executor.list()).find(({ part }) => part.id === id);
  return found?.commands.map(({ name }) => name) ?? [];
}

/** With `ranks` the job has several tasks on the node, else one on the head. */
export function jobSpec(nodes: number, ranks: number | null = null): JobSpec {
  const script = { interpreter: "/bin/sh", path: "/dev/null", arguments: "" };
  const toolkit: Toolkit =
    ranks === null
      ? { kind: "customToolkit", commandLine: "echo started" }
      : { kind: "pyTorch", script, processCount: ranks, backend: "gloo" };
  return {
    name: "train",
    workspace: "default",
    experiment: "default",
    priority: "normal",
    pool: poolId("gpus"),
    nodeCount: nodes,
    shape: { kind: "wholeNode", gpusAtLeast: 0 },
    toolkit,
    environment: [],
    inputDirectories: [],
    outputDirectories: [],
    stdOutErrPathPrefix: null,
    workingDirectory: null,
    maxRetries: 0,
    retryOn: { kind: "any" },
    onNodeLost: null,
  };
}

/** A worker and a parameter server, `task-0` and `task-1`, on one node. */
export const specWithServer: JobSpec = {
  ...jobSpec(1),
  toolkit: {
    kind: "tensorFlow",
    script: { interpreter: "/bin/sh", path: "/dev/null" },
    masterArguments: "",
    workerArguments: "",
    serverArguments: "",
    workerCount: 1,
    serverCount: 1,
  },
};

export interface AttemptOptions {
  readonly number?: number;
  /** The GPUs of the first node, by uuid. */
  readonly gpus?: readonly string[];
  readonly nodes?: readonly string[];
}

/** An attempt with a rendezvous port that is free on the loopback interface. */
export async function attemptOf({
  number = 1,
  nodes = ["n1"],
  gpus = [],
}: AttemptOptions = {}): Promise<Attempt> {
  return {
    number,
    fence: { epoch: 0, index: 40 + number },
    placedAt: 0,
    format: FORMAT,
    parts: nodes.map((node, at) => ({
      node: nodeId(node),
      session: session(at + 1),
      address: "127.0.0.1:7400",
      hostname: `host-${node}`,
      network: null,
      gpus: at === 0 ? gpus : [],
      slots: 8,
      progress: { kind: "assigned" },
    })),
    launch: { rendezvousPort: await freePort(), token: TOKEN },
    onNodeLost: "restart",
    previous: null,
  };
}

/** What the ledger holds of attempt 1 of a job with one task. */
export async function assignedEntry(options: Partial<AssignedEntry> = {}): Promise<AssignedEntry> {
  const attempt = options.attempt ?? (await attemptOf());
  const spec = jobSpec(attempt.parts.length);
  return { kind: "assigned", job: JOB, spec, attempt, partIndex: 0, exits: [], ...options };
}

export function nodeFacts(name: string, gpus: readonly Gpu[] = []): NodeFacts {
  return {
    id: nodeId(name),
    address: "127.0.0.1:7400",
    network: null,
    pool: poolId("gpus"),
    spot: false,
    failureDomain: null,
    bootId: "boot",
    version: "0.0.0",
    inventory: {
      hostname: `host-${name}`,
      cpus: 8,
      memoryMiB: 1_024,
      slots: 8,
      gpus,
      interfaces: [],
      driver: null,
    },
  };
}

export function gpu(index: number): Gpu {
  const pciBusId = `00000000:0${index}:00.0`;
  const health = { healthy: true, reasons: [], withheld: null };
  return {
    uuid: `GPU-${index}`,
    index,
    name: "H100",
    memoryMiB: null,
    pciBusId,
    minorNumber: index,
    ...health,
  };
}

export async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise<void>((resolve) => server.close(() => resolve()));
  return port;
}
