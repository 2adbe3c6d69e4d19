import { randomBytes } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Withheld } from "../../../model/node/inventory.ts";
import type { Attempt, NodeLimits } from "../../../model/job/job.ts";
import type { NodeFacts } from "../../../model/node/node.ts";
import { bootClockMs } from "../../executor/boot-clock.ts";
import { partOfProcess } from "../../executor/processes/part-of-process.ts";
import { until, type ProcessHarness } from "../../executor/testing/process-executor-harness.ts";
import { deviceHolders } from "../../hardware/device-holders.ts";
import { Agent } from "../agent.ts";
import { afterwards, attemptOf, gpu, jobSpec, nodeFacts } from "./agent.fixture.ts";
import { readGpuUsers } from "../gpus/gpu-users.ts";
import { Lease } from "../link/lease.ts";
import { linesTo, ScriptedLeader, type AgentConnection } from "./scripted-leader.fixture.ts";
import { fullStorage } from "./job-storage.fixture.ts";

/** Long enough for a busy machine, which must not fail a test. */
const TIMEOUT_MS = 60_000;

/**
 * A node with two GPUs, which are files, and an agent that runs real processes. A rank uses its GPU by keeping the file
 * open and locked. The lock lasts as long as any process that has inherited it, so two attempts that overlap notice it.
 */
export class GpuNode {
  readonly name: string;
  /** The file to which ranks write. */
  readonly record: string;
  readonly #folder = mkdtempSync(join(tmpdir(), "gm-gpu-"));
  readonly #harness: ProcessHarness;
  #line: AgentConnection | null = null;

  private constructor(name: string, harness: ProcessHarness) {
    this.name = name;
    this.record = join(this.#folder, "record");
    this.#harness = harness;
    for (const index of [0, 1]) writeFileSync(this.device(index), "");
  }

  /** @param harness runs the processes, until `cleanUp` */
  static async start(name: string, harness: ProcessHarness): Promise<GpuNode> {
    const node = new GpuNode(name, harness);
    afterwards(async () => {
      await node.#harness.close();
      rmSync(node.#folder, { recursive: true, force: true });
    });
    const leader = await ScriptedLeader.start();
    const gpus = [gpu(0), gpu(1)];
    const agent = await Agent.open({
      findNetwork: async () => ({ kind: "prepared" }),
      storage: fullStorage,
      self: name,
      lease: new Lease(),
      dataDir: node.#folder,
      executor: node.#harness.executor,
      ...linesTo(leader.member(1)),
      facts: () => nodeFacts(name, gpus),
      gpus: {
        sample: () => null,
        idleMs: () => Infinity,
        refresh: async () => {},
        users: () =>
          readGpuUsers(gpus, {
            computeProcesses: async () => ({ kind: "known", processes: [] }),
            occupancy: async () => [],
            sampledMiB: () => null,
            deviceHolders: () => deviceHolders(node.device("")),
            partOf: (pid) => partOfProcess(pid, node.#harness.options),
          }),
      },
      paths: { rshProgram: "/opt/rsh", path: "/usr/bin:/bin", home: "/root" },
      bootClockMs,
      witnessGeneration: () => 0,
      onLeftBehind: () => undefined,
      onWelcome: () => undefined,
      log: () => undefined,
    });
    afterwards(() => agent.stop());
    agent.start();
    node.#line = await leader.connection();
    return node;
  }

  /** The connection between the agent and the leader. */
  get line(): AgentConnection {
    if (this.#line === null) throw new Error("the agent has not called yet");
    return this.#line;
  }

  device(index: number | ""): string {
    return join(this.#folder, `nvidia${index}`);
  }

  /** Assigns GPU 0 to an attempt that runs this script, once it has the GPU. Resolves when the order is out. */
  async prepare(number: number, script: string, limits: NodeLimits = {}): Promise<Attempt> {
    const placed = await attemptOf({ number, nodes: [this.name], gpus: ["GPU-0"] });
    const token = `race-${randomBytes(12).toString("hex")}`;
    const attempt = { ...placed, launch: { ...placed.launch, token } };
    const take = `exec 9>>${this.device(0)}; flock -n 9 || echo overlap; echo ${number}`;
    const commandLine = `{ ${take}; } >>${this.record}; ${script}`;
    this.line.prepare(attempt, {
      ...jobSpec(1),
      limits,
      toolkit: { kind: "customToolkit", commandLine },
    });
    return attempt;
  }

  /** Orders the start at once, and waits until the attempt's rank has the GPU. */
  async start(attempt: Attempt): Promise<void> {
    this.line.start(attempt);
    await until(() => this.recorded().includes(String(attempt.number)), TIMEOUT_MS);
  }

  async stop(attempt: Attempt): Promise<void> {
    this.line.stop(attempt);
    await until(() => this.line.kinds(attempt.number).at(-1) === "stopped", TIMEOUT_MS);
  }

  recorded(): readonly string[] {
    return existsSync(this.record) ? readFileSync(this.record, "utf8").trimEnd().split("\n") : [];
  }

  /** Processes that have the device file of that GPU open. */
  async users(index: number): Promise<readonly number[]> {
    const holders = await deviceHolders(this.device(""));
    return holders.filter(({ minorNumbers }) => minorNumbers.includes(index)).map(({ pid }) => pid);
  }

  /** Waits until this many processes have GPU 0. */
  async isUsedBy(count: number): Promise<void> {
    const endMs = performance.now() + TIMEOUT_MS;
    while ((await this.users(0)).length < count) {
      if (performance.now() > endMs) throw new Error(`GPU 0 is not used by ${count} processes`);
      await sleep(20);
    }
  }

  get hasLimits(): boolean {
    return this.#harness.hasLimits;
  }

  /** What the leader knows of that GPU. */
  withheld(index: number): Withheld | null | undefined {
    const facts = JSON.parse(this.line.hello?.factsJson ?? "null") as NodeFacts | null;
    return facts?.inventory.gpus[index]?.withheld;
  }
}
