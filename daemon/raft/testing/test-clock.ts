import { randomBytes } from "node:crypto";
import type { Environment } from "../environment.ts";
import { LevelLog } from "../log/level-log.ts";
import type { OpenLogOptions } from "../log/raft-log.ts";

const STEP_MS = 5;

interface Timer {
  readonly dueMs: number;
  readonly action: () => void;
}

/**
 * The time of raft members with real logs. It is never ahead of real time, and stands still while a member has work to do or
 * waits for its disk. So the members see an infinitely fast machine, however slow the real one is.
 */
export class TestClock implements Environment {
  readonly random = Math.random;
  readonly randomBytes = randomBytes;
  readonly #timers = new Set<Timer>();
  readonly #steps = setInterval(() => this.#step(), STEP_MS);
  #nowMs = 0;
  #actionsDue = 0;
  #holds = 0;

  get nowMs(): number {
    return this.#nowMs;
  }

  get isHeld(): boolean {
    return this.#holds > 0;
  }

  after(delayMs: number, action: () => void): () => void {
    const timer = { dueMs: this.#nowMs + delayMs, action };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  }

  every(intervalMs: number, action: () => void): () => void {
    const repeat = (): void => {
      cancel = this.after(intervalMs, repeat);
      action();
    };
    let cancel = this.after(intervalMs, repeat);
    return () => cancel();
  }

  soon(action: () => void): void {
    this.#actionsDue += 1;
    setImmediate(() => {
      this.#actionsDue -= 1;
      action();
    });
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, resolve));
  }

  /** No time passes until the work has ended. */
  async holdDuring<T>(work: Promise<T>): Promise<T> {
    this.#holds += 1;
    try {
      return await work;
    } finally {
      this.#holds -= 1;
    }
  }

  /** Opens a real log whose writes take no time. */
  readonly openLog = async (folder: string, options: OpenLogOptions): Promise<LevelLog> => {
    const log = await this.holdDuring(LevelLog.open(folder, options));
    const append = log.append.bind(log);
    const meet = log.identity.meet.bind(log.identity);
    log.append = (batch) => this.holdDuring(append(batch));
    log.identity.meet = (member, known) => this.holdDuring(meet(member, known));
    return log;
  };

  stop(): void {
    clearInterval(this.#steps);
  }

  #step(): void {
    if (this.isHeld || this.#actionsDue > 0) return;
    this.#nowMs += STEP_MS;
    const due = [...this.#timers].filter(({ dueMs }) => dueMs <= this.#nowMs);
    // An action may cancel a later one.
    for (const timer of due) if (this.#timers.delete(timer)) timer.action();
  }
}
