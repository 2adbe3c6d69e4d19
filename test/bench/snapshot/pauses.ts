import { monitorEventLoopDelay } from "node:perf_hooks";

/** The pauses of one process's event loop during some time. */
export interface Pauses {
  /** The longest pause in real time, which includes time that the machine gave to other processes. */
  readonly maxMs: number;
  /** Over all turns of a chain of 1 ms timers. The chain is never more than one turn behind the events that wait. */
  readonly p99Ms: number;
  /** The most CPU time that the loop's own thread used in one of those turns. */
  readonly busyMaxMs: number;
  readonly turns: number;
}

const TIMER_MS = 1;

/** Watches the event loop of this process, from its creation on. */
export class PauseWatch {
  readonly #delays = monitorEventLoopDelay({ resolution: TIMER_MS });
  #gapsMs: number[] = [];
  #busyMaxMs = 0;
  #lastMs = performance.now();
  #lastCpuMs = threadCpuMs();

  constructor() {
    this.#delays.enable();
    this.#next();
  }

  /** The pauses since the last call. */
  take(): Pauses {
    this.#turn();
    const gaps = this.#gapsMs.toSorted((a, b) => a - b);
    const at = (p: number): number => gaps[Math.min(gaps.length - 1, Math.floor(gaps.length * p))] ?? 0;
    const seenMs = this.#delays.max / 1e6 - TIMER_MS;
    const pauses = {
      maxMs: Math.max(at(1), seenMs),
      p99Ms: at(0.99),
      busyMaxMs: this.#busyMaxMs,
      turns: gaps.length,
    };
    this.#delays.reset();
    this.#gapsMs = [];
    this.#busyMaxMs = 0;
    // The time for computing these metrics does not count as a pause.
    this.#lastMs = performance.now();
    this.#lastCpuMs = threadCpuMs();
    return pauses;
  }

  #next(): void {
    const timer = setTimeout(() => {
      this.#turn();
      this.#next();
    }, TIMER_MS);
    timer.unref();
  }

  #turn(): void {
    const nowMs = performance.now();
    const cpuMs = threadCpuMs();
    this.#gapsMs.push(Math.max(0, nowMs - this.#lastMs - TIMER_MS));
    this.#busyMaxMs = Math.max(this.#busyMaxMs, cpuMs - this.#lastCpuMs);
    this.#lastMs = nowMs;
    this.#lastCpuMs = cpuMs;
  }
}

function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}
