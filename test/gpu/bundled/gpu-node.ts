import { addAbortListener } from "node:events";
import { chmodSync, cpSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Job } from "../../../cli/client/client.ts";
import type { Node__Output } from "../../../proto/gen/gpumesh/v1/Node.ts";
import { Command, requireSuccess } from "./command.ts";
import { readProcessFile } from "./processes.ts";
import { type Ended, type Report, Skip } from "./report.ts";

const ARCHIVE = join(import.meta.dirname, "gpumesh");
const POLL_MS = 250;

/** This machine as an installed node with default settings, and a project folder that has the programs. */
export class GpuNode implements AsyncDisposable {
  /** Has the credentials and the project. */
  readonly folder = mkdtempSync("/var/tmp/gpumesh-gpu-test-");
  readonly project = join(this.folder, "project");
  readonly #env: NodeJS.ProcessEnv = {
    // With sudo's variables, the installer would give the credentials to sudo's caller.
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("SUDO_"))),
    GPUMESH_CONTEXT: join(this.folder, "owner"),
    HF_HUB_OFFLINE: "1",
  };
  readonly #report: Report;
  readonly #running = new Set<Command>();
  readonly #beforeKill: (() => Promise<void>)[] = [];
  #killed = Promise.resolve();
  #stop = new AbortController().signal;

  static async install(report: Report): Promise<GpuNode> {
    await using undo = new AsyncDisposableStack();
    const node = undo.use(new GpuNode(report));
    const gpus = await node.does("nvidia-smi --query-gpu=name,driver_version --format=csv,noheader");
    if (gpus.includes("\n"))
      throw new Error(`the checks need a machine with one GPU, and this has:\n${gpus}`);
    const busy = await node.queryProcesses();
    if (busy.length > 0) throw new Error(`the checks need the GPU alone, and process ${busy.join()} uses it`);
    const torch = await node.does(
      "python3 -c 'from importlib.metadata import version; print(version(\"torch\"))'",
    );
    await node.#activatePython();
    // The output has a join token, which must not reach the report.
    await node.does(`sh '${ARCHIVE}/install.sh' init --no-packages --advertise 127.0.0.1 >/dev/null`);
    await report.check("install.sh init makes a node", async () => {
      const [build, kernel] = [
        await node.does("cat /opt/gpumesh/current/build"),
        await node.does("uname -r"),
      ];
      await node.does("gpumesh status");
      return `gpumesh ${build}; ${gpus}; PyTorch ${torch}; Linux ${kernel}`;
    });
    undo.move();
    return node;
  }

  private constructor(report: Report) {
    this.#report = report;
    // A contributor's jobs run as another user.
    chmodSync(this.folder, 0o755);
    cpSync(join(import.meta.dirname, "programs"), this.project, { recursive: true });
  }

  /** Runs a part. Once the signal aborts, its commands are killed and its waits fail. It leaves no job or process. */
  async runPart(stop: AbortSignal, part: () => Promise<void>): Promise<void> {
    this.#stop = stop;
    try {
      using _ = addAbortListener(stop, () => void this.#killAll());
      await part();
    } finally {
      await this.#killAll();
      this.#stop = new AbortController().signal;
      await this.type("gpumesh job cancel --user all --now; gpumesh pool set default --set limits.idle=null");
    }
  }

  throwIfStopped(): void {
    this.#stop.throwIfAborted();
  }

  /** Runs `work` once, before the part's processes and jobs are killed. */
  beforeKill(work: () => Promise<void>): void {
    this.#beforeKill.push(work);
  }

  /** Starts a line of bash in the project. The report gets it when it ends. */
  start(line: string): Command {
    const command = this.#spawn(line);
    void command.ended.then((ended) => this.#report.record(ended));
    return command;
  }

  async type(line: string): Promise<Ended> {
    const ended = await this.start(line).ended;
    this.#stop.throwIfAborted();
    return ended;
  }

  /** Like `type`, for a line that has to succeed. Returns its standard output. */
  async does(line: string): Promise<string> {
    return requireSuccess(await this.type(line));
  }

  /** Like `does`, for a question that is asked often. The report leaves it out. */
  async ask(line: string): Promise<string> {
    const ended = await this.#spawn(line).ended;
    this.#stop.throwIfAborted();
    return requireSuccess(ended);
  }

  /** Polls until the part is stopped. */
  async until(holds: () => boolean | Promise<boolean>): Promise<void> {
    while (!(await holds())) {
      await sleep(POLL_MS);
      this.#stop.throwIfAborted();
    }
  }

  /** Takes the words after `gpumesh run`, and returns the job's number. */
  async submit(words: string): Promise<number> {
    return Number(await this.does(`gpumesh run --detach ${words}`));
  }

  async job(id: number): Promise<Job> {
    return JSON.parse(await this.ask(`gpumesh job show ${id} --output json`)) as Job;
  }

  log(id: number): Promise<string> {
    return this.ask(`gpumesh job logs ${id}`);
  }

  /** Waits until the job has printed `step N`. */
  async awaitStep(id: number, step: number): Promise<void> {
    await this.until(async () => {
      const { startedAtMs, endedAtMs, state, reason } = await this.job(id);
      if (startedAtMs > 0 && lastStepIn(await this.log(id)) >= step) return true;
      if (endedAtMs > 0) throw new Error(`job ${id} is ${state} before step ${step}: ${reason}`);
      return false;
    });
  }

  async awaitEnd(id: number): Promise<Job> {
    await this.type(`gpumesh job wait ${id}; gpumesh job show ${id}; gpumesh job logs ${id} | tail -20`);
    return this.job(id);
  }

  /** Returns the output of a job that has to succeed. */
  async awaitSuccess(id: number): Promise<string> {
    const { state, reason } = await this.awaitEnd(id);
    if (state !== "succeeded") throw new Error(`job ${id} is ${state}: ${reason}`);
    return this.log(id);
  }

  /** The GPU as gpumesh lists it. */
  async listedGpu(): Promise<Node__Output["gpus"][number] & { readonly driver: string }> {
    const { nodes } = JSON.parse(await this.ask("gpumesh node list --output json")) as {
      nodes: Node__Output[];
    };
    const [gpu, driver] = [nodes[0]?.gpus[0], nodes[0]?.driver];
    if (gpu === undefined || driver === undefined) throw new Error("gpumesh lists no GPU");
    return { ...gpu, driver };
  }

  /** One field of `nvidia-smi --query-gpu`, without its unit. */
  query(field: string): Promise<string> {
    return this.ask(`nvidia-smi --query-gpu=${field} --format=csv,noheader,nounits`);
  }

  /** This share of the GPU's memory, in whole GiB. */
  async shareInGiB(share: number): Promise<number> {
    return Math.floor((Number(await this.query("memory.total")) * share) / 1_024);
  }

  /** The processes that the driver lists on the GPU. */
  async queryProcesses(): Promise<readonly number[]> {
    const list = await this.ask("nvidia-smi --query-compute-apps=pid --format=csv,noheader");
    return list === "" ? [] : list.split("\n").map(Number);
  }

  /** Those of them that belong to the job. */
  async queryProcessesOf(id: number): Promise<readonly number[]> {
    const pids = await this.queryProcesses();
    return pids.filter((pid) => readProcessFile(pid, "environ").split("\0").includes(`GPUMESH_JOB_ID=${id}`));
  }

  /** Skips the check if Python lacks one of these packages. */
  async requirePackages(...names: readonly string[]): Promise<void> {
    const find =
      "import importlib.util, sys; print(*(n for n in sys.argv[1:] if not importlib.util.find_spec(n)))";
    const missing = await this.ask(`python3 -c '${find}' ${names.join(" ")}`);
    if (missing !== "") throw new Skip(`Python lacks ${missing}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.does(`[ ! -e /opt/gpumesh ] || sh '${ARCHIVE}/install.sh' uninstall --purge`);
    rmSync(this.folder, { recursive: true });
  }

  /** A job gets its user's active venv or conda environment, and no other part of the PATH. */
  async #activatePython(): Promise<void> {
    const prefix = await this.does("python3 -c 'import sys; print(sys.prefix)'");
    if (existsSync(join(prefix, "pyvenv.cfg"))) this.#env.VIRTUAL_ENV = prefix;
    else if (existsSync(join(prefix, "conda-meta"))) this.#env.CONDA_PREFIX = prefix;
    else return;
    this.#env.PATH = `${prefix}/bin:${this.#env.PATH}`;
  }

  #spawn(line: string): Command {
    this.#stop.throwIfAborted();
    const command = new Command(line, this.project, this.#env);
    this.#running.add(command);
    void command.ended.then(() => this.#running.delete(command));
    return command;
  }

  #killAll(): Promise<void> {
    this.#killed = this.#killed.then(async () => {
      for (const work of this.#beforeKill.splice(0)) await work();
      await Promise.all([...this.#running].map((command) => command.kill()));
    });
    return this.#killed;
  }
}

/** The number of the last line `step N` of a program; 0 before the first. */
export function lastStepIn(output: string): number {
  return Number([...output.matchAll(/\bstep (\d+)$/gm)].at(-1)?.[1] ?? 0);
}

/** The digest that a training prints at its end. */
export function weightsIn(output: string): string {
  const digest = /\bweights ([\da-f]{64})$/m.exec(output)?.[1];
  if (digest === undefined) throw new Error(`the program printed no weights:\n${output.slice(-600)}`);
  return digest;
}
