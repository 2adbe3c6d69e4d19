import assert from "node:assert/strict";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Command, requireSuccess } from "./command.ts";
import type { GpuNode } from "./gpu-node.ts";
import { listProcesses } from "./processes.ts";
import { Skip } from "./report.ts";

const DRIVER_MIN = 580;
const CALLER = `exec '${process.execPath}' --no-warnings '${join(import.meta.dirname, "cuda-checkpoint.ts")}'`;
const CALL_SECONDS_MAX = 30;

/**
 * Brings suspended processes back, and says how long both directions took. The GPU must have their memory free: a
 * restore that lacks it cannot be repeated.
 */
export type Resume = () => Promise<string>;

/** Suspends and resumes processes through NVIDIA's driver. */
export class DriverSuspension {
  readonly #node: GpuNode;
  readonly #restored = new Set<number>();
  /** For each suspension and resume, whether the driver has finished it. */
  readonly #calls: (() => boolean)[] = [];

  static async open(node: GpuNode): Promise<DriverSuspension> {
    const driver = await node.query("driver_version");
    if (Number.parseInt(driver) < DRIVER_MIN) throw new Skip(`driver ${driver} is older than ${DRIVER_MIN}`);
    return new DriverSuspension(node);
  }

  private constructor(node: GpuNode) {
    this.#node = node;
    node.beforeKill(async () => {
      // The driver suspends no process for which it is still in another call.
      await waitBriefly(() => this.#calls.every((isDone) => isDone()));
      const alive = listProcesses().filter(({ pid }) => this.#restored.has(pid));
      await Promise.all(alive.map(({ pid }) => suspendForGood(pid)));
    });
  }

  async suspend(pids: readonly number[]): Promise<Resume> {
    assert.ok(pids.length > 0, "the program has no process on the GPU");
    const caller = this.#node.start(`${CALLER} ${pids.join(" ")}`);
    const isSuspended = (): boolean => caller.stdout !== "" || !caller.isRunning;
    this.#calls.push(isSuspended);
    await this.#node.until(isSuspended);
    if (!caller.isRunning) requireSuccess(await caller.ended);
    for (const pid of pids) this.#restored.delete(pid);
    const left = (await this.#node.queryProcesses()).filter((pid) => pids.includes(pid));
    assert.deepEqual(left, [], "suspended processes are still on the GPU");
    return async () => {
      // The processes of a stopped part are about to be killed.
      this.#node.throwIfStopped();
      for (const pid of pids) this.#restored.add(pid);
      this.#calls.push(() => !caller.isRunning);
      process.kill(caller.pid, "SIGUSR2");
      const [out, back] = requireSuccess(await caller.ended).split("\n");
      return `${out} s out, ${back} s back`;
    };
  }
}

/** Killing a restored process has hung a host, unless it was suspended first: github.com/NVIDIA/cuda-checkpoint/issues/53. */
async function suspendForGood(pid: number): Promise<void> {
  const caller = new Command(`${CALLER} ${pid}`, "/", process.env);
  await waitBriefly(() => caller.stdout !== "" || !caller.isRunning);
  if (caller.stdout === "") console.error(`process ${pid} is killed without a last suspension`);
  await caller.kill();
}

/** Gives up on a call of the driver that hangs. */
async function waitBriefly(isDone: () => boolean): Promise<void> {
  for (let seconds = 0; seconds < CALL_SECONDS_MAX && !isDone(); seconds += 1) await sleep(1_000);
}
