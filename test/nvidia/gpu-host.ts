import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { NVIDIA_STACK } from "../machine.ts";
import { cudaLibrary, driverLibrary } from "./stand-in/build.ts";

const STAND_IN = join(import.meta.dirname, "stand-in");
const NAMESPACES = ["--mount", "--uts", "--ipc"];

/** The files in a GPU's folder. The stand-in reads them at each request. */
export interface GpuFacts {
  /** The utilization. */
  readonly percent?: number;
  /** The utilization of its memory. */
  readonly "memory-percent"?: number;
  /** The power, of at most 250. */
  readonly watts?: number;
  readonly lost?: 0 | 1;
  readonly "needs-reset"?: 0 | 1;
  readonly "needs-drain"?: 0 | 1;
  /** Uncorrectable ones. */
  readonly "ecc-errors"?: number;
  /** Row remapping: 1 pending, 2 failed. */
  readonly remap?: 0 | 1 | 2;
  /** The NVLink fabric: 2 in progress, 3 completed. */
  readonly fabric?: 0 | 2 | 3;
  /** 0 Success, 3 Timeout, 86 Not Supported, 101 Unknown Error. */
  readonly "fabric-status"?: number;
  /** 0 unsupported, 1 on, 2 off, 3 on after a reset. */
  readonly mig?: 0 | 1 | 2 | 3;
  /** 2 Prohibited, 3 Exclusive_Process. */
  readonly "compute-mode"?: 0 | 2 | 3;
}

export interface GpuHostOptions {
  readonly gpus: number;
  /** Part of its host name and of its GPUs' uuids; 1 by default. */
  readonly number?: number;
  /** The command line that runs another command in its network; by default it has none. */
  readonly inNetwork?: readonly string[];
  /** A folder that install.sh has filled. */
  readonly stack?: string;
}

/**
 * A view of this machine with A100s: the real nvidia-smi, NVML and NCCL above a stand-in for the driver. Changes to its
 * /dev, /etc, /run and /usr stay inside it.
 */
export class GpuHost {
  /** It keeps the namespaces until its input closes. */
  readonly #holder: ChildProcess;

  private constructor(holder: ChildProcess) {
    this.#holder = holder;
  }

  static async start(options: GpuHostOptions): Promise<GpuHost> {
    const { gpus, number = 1, inNetwork = ["unshare", "--net"], stack = NVIDIA_STACK } = options;
    const machine = [join(STAND_IN, "machine.sh"), stack, driverLibrary(stack), cudaLibrary(stack)];
    const hold = ["sh", "-c", 'sh "$@" >&2 && echo ready && exec cat', "sh"];
    const [program = "", ...args] = [...inNetwork, "unshare", ...NAMESPACES, ...hold, ...machine];
    const holder = spawn(program, [...args, String(number), String(gpus)], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    await once(holder.stdout, "readable");
    if (holder.stdout.read() === null) throw new Error(`machine.sh failed on host ${number}`);
    return new GpuHost(holder);
  }

  /** The command line that runs another command on this host. */
  get wrap(): readonly [string, ...string[]] {
    return ["nsenter", `--target=${this.#holder.pid}`, "--net", ...NAMESPACES];
  }

  /** Runs a shell script as root, and returns its output. Throws if it fails. */
  run(script: string): string {
    const [program, ...args] = this.wrap;
    return execFileSync(program, [...args, "sh", "-ec", script], { encoding: "utf8" });
  }

  /** Changes the GPU with that index. */
  set(gpu: number, facts: GpuFacts): void {
    for (const [name, value] of Object.entries(facts))
      writeFileSync(`/proc/${this.#holder.pid}/root/run/gpus/${gpu}/${name}`, String(value));
  }

  /** Splits GPU 0 into two MIG devices of the profile 3g.20gb. */
  split(): void {
    this.run(`sh '${STAND_IN}/split.sh'`);
  }

  /** Other processes on the host must have ended before. */
  async stop(): Promise<void> {
    const exited = once(this.#holder, "exit");
    this.#holder.stdin?.end();
    await exited;
  }
}
