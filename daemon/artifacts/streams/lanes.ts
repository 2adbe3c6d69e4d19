import { availableParallelism } from "node:os";
import { NICE, WorkerProcess } from "../../workers/worker-process.ts";
import type { calls } from "./transfer-worker.ts";

export const LANES_MAX = 8;
/** A further process pays for its start with so many bytes. */
export const BYTES_PER_LANE = 256e6;

/** A node's transfer processes. Each starts on demand. The first serves all small transfers. */
export class Lanes {
  readonly #workers: readonly WorkerProcess<typeof calls>[];

  /** By default half of the cores are left to jobs. */
  constructor(count = Math.min(LANES_MAX, Math.ceil(availableParallelism() / 2))) {
    this.#workers = Array.from({ length: Math.min(count, availableParallelism()) }, () => {
      const worker = new WorkerProcess<typeof calls>("transfer");
      worker.nice = NICE;
      return worker;
    });
  }

  get count(): number {
    return this.#workers.length;
  }

  countFor(bytes: number): number {
    return Math.max(1, Math.min(this.count, Math.floor(bytes / BYTES_PER_LANE)));
  }

  /** Another node may have more. */
  worker(lane: number): WorkerProcess<typeof calls> {
    return this.#workers[lane % this.count] as WorkerProcess<typeof calls>;
  }

  /** As `WorkerProcess.hurry`. */
  hurry(): Disposable {
    const all = new DisposableStack();
    for (const worker of this.#workers) all.use(worker.hurry());
    return all;
  }

  stop(): void {
    for (const worker of this.#workers) worker.stop();
  }
}
