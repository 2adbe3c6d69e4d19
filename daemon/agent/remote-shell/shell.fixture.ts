import { randomBytes } from "node:crypto";
import { spawn, type ChildProcess } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { CODE_FOLDER_NAME, REMOTE_FOLDER_NAME } from "../../../launch/layout.ts";
import type { Attempt } from "../../../model/job/job.ts";
import { bootClockMs } from "../../executor/boot-clock.ts";
import { ProcessHarness, until } from "../../executor/testing/process-executor-harness.ts";
import type { Directory } from "../../mesh/members/directory.ts";
import { Agent } from "../agent.ts";
import {
  afterwards,
  assignedEntry,
  JOB,
  nodeFacts,
  temporaryFolder,
  TOKEN,
} from "../testing/agent.fixture.ts";
import { Lease } from "../link/lease.ts";
import { Ledger } from "../ledger.ts";
import { linesTo, ScriptedLeader } from "../testing/scripted-leader.fixture.ts";
import { ShellRequests } from "./shell-requests.ts";
import { serveShell } from "./shell-service.ts";
import { fullStorage } from "../testing/job-storage.fixture.ts";

const DEADLINE_MS = 60_000;

/** A node with real processes on which an attempt of a job has started; its daemon can be restarted. */
export class ShellNode {
  readonly name: string;
  readonly directory: Directory;
  readonly #dataDir = temporaryFolder();
  readonly #harness = new ProcessHarness("off");
  readonly #peers: ReturnType<typeof linesTo>["peers"];
  #agent: Agent | null = null;
  #requests: ShellRequests | null = null;
  #server: ScriptedLeader | null = null;

  private constructor(name: string) {
    this.name = name;
    const { directory, peers } = linesTo();
    this.directory = directory;
    this.#peers = peers;
  }

  static async start(name: string, attempt: Attempt): Promise<ShellNode> {
    const node = new ShellNode(name);
    afterwards(() => node.#harness.close());
    const handle = { id: `${JOB}.1`, dir: join(node.#dataDir, "jobs", `${JOB}.1`), token: TOKEN };
    const { executor } = node.#harness;
    await executor.openPart(handle);
    for (const folder of [CODE_FOLDER_NAME, REMOTE_FOLDER_NAME]) mkdirSync(join(handle.dir, folder));
    await executor.setDeadline(handle, bootClockMs() + DEADLINE_MS);
    const partIndex = attempt.parts.findIndex((part) => part.node === name);
    const ledger = await Ledger.open(join(node.#dataDir, "ledger"));
    await ledger.write(await assignedEntry({ kind: "started", attempt, partIndex }));
    await node.startDaemon();
    afterwards(() => node.stopDaemon());
    return node;
  }

  /** Folder for the requests of the attempt's processes on this node. */
  get requests(): string {
    return join(this.#dataDir, "jobs", `${JOB}.1`, REMOTE_FOLDER_NAME);
  }

  get #programs(): string {
    return join(this.#dataDir, "bin");
  }

  /** The agent of the daemon that runs now. */
  get agent(): Agent {
    if (this.#agent === null) throw new Error("the daemon has not started");
    return this.#agent;
  }

  /** The address of this node's daemon for others. It changes with each restart. */
  get address(): string {
    return this.#server?.address ?? "";
  }

  knows(...others: readonly ShellNode[]): void {
    const entry = { number: 1, raftRole: "client" } as const;
    this.directory.replace(others.map(({ name, address }) => ({ ...entry, name, address })));
  }

  async startDaemon(): Promise<void> {
    const agent = await Agent.open({
      findNetwork: async () => ({ kind: "prepared" }),
      storage: fullStorage,
      self: this.name,
      lease: new Lease(),
      dataDir: this.#dataDir,
      executor: this.#harness.executor,
      directory: this.directory,
      peers: this.#peers,
      witnessGeneration: () => 0,
      facts: () => nodeFacts(this.name),
      gpus: {
        users: async () => ({ kind: "known", users: [] }),
        sample: () => null,
        idleMs: () => Infinity,
        refresh: async () => {},
      },
      paths: { rshProgram: "/opt/rsh", path: "/usr/bin:/bin", home: "/root" },
      bootClockMs,
      onLeftBehind: () => undefined,
      onWelcome: () => undefined,
      log: () => undefined,
    });
    this.#agent = agent;
    this.#requests = new ShellRequests({
      agent,
      peers: this.#peers,
      self: this.name,
      folder: this.#programs,
    });
    await this.#requests.start();
    this.#server = await ScriptedLeader.start(this.name, (call) => serveShell(agent, call));
  }

  async stopDaemon(): Promise<void> {
    this.#agent?.stop();
    this.#requests?.stop();
    this.#server?.stop();
  }

  /** Runs gpumesh-rsh as a process of the attempt, in that shell. */
  caller(words: readonly string[], shell: readonly string[] = ["/bin/sh"]): Caller {
    const attemptDir = join(this.#dataDir, "jobs", `${JOB}.1`);
    return new Caller([...shell, join(this.#programs, "gpumesh-rsh"), ...words], attemptDir);
  }
}

export function newId(): string {
  return randomBytes(8).toString("hex");
}

/** A run of gpumesh-rsh, as mpirun starts it. */
export class Caller {
  readonly process: ChildProcess;
  stdout = "";
  stderr = "";
  readonly exit: Promise<number | null>;

  constructor([program = "", ...words]: readonly string[], attemptDir: string) {
    this.process = spawn(program, words, {
      env: { PATH: "/usr/bin:/bin", GPUMESH_ATTEMPT_DIR: attemptDir },
      stdio: ["ignore", "pipe", "pipe"],
    });
    this.process.stdout?.on("data", (data: Buffer) => (this.stdout += data.toString("latin1")));
    this.process.stderr?.on("data", (data: Buffer) => (this.stderr += data.toString()));
    this.exit = new Promise((resolve) => this.process.on("close", resolve));
    afterwards(() => this.process.kill("SIGKILL"));
  }

  /** Waits until the command has printed this text, and nothing else. */
  async printed(text: string): Promise<void> {
    await until(() => this.stdout === text);
  }
}
