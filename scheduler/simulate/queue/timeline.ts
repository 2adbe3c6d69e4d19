import { stopAfter } from "../saving.ts";
import type { Cluster } from "../traces/cluster.ts";
import { FreeGpus } from "./free-gpus.ts";
import type { Active } from "./policies.ts";
import type { Task, TaskAttempt, TaskEnd } from "./task.ts";

/** A scheduler other than the mesh's. Times are in ms from the first submission. */
export interface Policy {
  /** Starts and stops entries. It may sort them, and gets them in that order next time. */
  readonly decide: (entries: Entry[], now: number) => void;
  readonly onEnded?: (entry: Entry, now: number) => void;
  /** Gets each preempted entry once it has left its GPUs. */
  readonly onLeft?: (entry: Entry, now: number) => void;
  /** When the policy must decide again although nothing happens; Infinity for never. */
  readonly nextDue?: (entries: readonly Entry[], now: number) => number;
}

interface TaskPlacement {
  readonly machines: readonly number[];
  readonly since: number;
  /** When its start is paid for. */
  readonly worksFrom: number;
}

/** A task between its submission and its end. */
export class Entry implements Active {
  readonly task: Task;
  /** Decides among entries of equal rank. */
  turn: number;
  expectedMs = 0;
  rank = 0;
  place: TaskPlacement | null = null;
  /** The preempted attempt that still holds its GPUs. */
  leaving: TaskAttempt | null = null;
  ranMs = 0;
  /** When it ends if nothing interrupts it. */
  endsAt = Infinity;
  /** Work that the next start can skip. */
  #savedMs = 0;
  #lostGpuMs = 0;
  readonly #attempts: TaskAttempt[] = [];

  constructor(task: Task, turn: number) {
    this.task = task;
    this.turn = turn;
  }

  get isWaiting(): boolean {
    return this.place === null && this.leaving === null;
  }

  /** The work (ms) that it still has to do. */
  remainingMs(now: number): number {
    return this.task.job.runMs - this.#savedMs - this.#workedMs(now);
  }

  start(machines: readonly number[], now: number): void {
    const { job, restartMs } = this.task;
    const isRestart = this.#attempts.length > 0;
    const costMs = isRestart ? job.startMs + restartMs : job.startMs;
    if (isRestart) this.#lostGpuMs += costMs * job.gpus;
    this.place = { machines, since: now, worksFrom: now + costMs };
    this.endsAt = now + costMs + job.runMs - this.#savedMs;
  }

  /** Preempts it. It holds its GPUs until it has saved and left. */
  stop(now: number): void {
    const leaveMs = this.#keepSaved(now);
    this.leaving = this.#endAttempt(now + leaveMs);
  }

  /** Preempts it, as if leaving took no time. */
  stopAtOnce(now: number): void {
    this.#keepSaved(now);
    this.#endAttempt(now);
  }

  end(now: number): TaskEnd {
    const last = this.#endAttempt(now);
    const [first = last] = this.#attempts;
    const times = { startedAt: first.from, endedAt: now };
    return { task: this.task, ...times, lostGpuMs: this.#lostGpuMs, attempts: this.#attempts };
  }

  #workedMs(now: number): number {
    return Math.max(0, now - (this.place?.worksFrom ?? now));
  }

  /** Returns how long (ms) it needs to leave. */
  #keepSaved(now: number): number {
    const workedMs = this.#workedMs(now);
    const { keptMs, leaveMs } = stopAfter(workedMs, this.task, this.task.savesOnNotice);
    this.#savedMs += keptMs;
    this.#lostGpuMs += (workedMs - keptMs) * this.task.job.gpus;
    return leaveMs;
  }

  #endAttempt(until: number): TaskAttempt {
    if (this.place === null) throw new Error("the task does not run");
    const attempt = { machines: this.place.machines, from: this.place.since, until };
    this.#attempts.push(attempt);
    this.place = null;
    this.endsAt = Infinity;
    return attempt;
  }
}

/** Runs the tasks under the policy, in virtual time. They are sorted by submission, and fit into the empty cluster. */
export function runPolicy(
  tasks: readonly Task[],
  policy: Policy,
  onEnded?: (jobs: number) => void,
): readonly TaskEnd[] {
  const ends: TaskEnd[] = [];
  const entries: Entry[] = [];
  let [now, submitted] = [0, 0];
  while (submitted < tasks.length || entries.length > 0) {
    const last = now;
    now = Math.min(tasks[submitted]?.job.submitMs ?? Infinity, policy.nextDue?.(entries, last) ?? Infinity);
    for (const { leaving, endsAt } of entries) now = Math.min(now, leaving === null ? endsAt : leaving.until);
    if (now === Infinity) throw new Error(`${entries.length} jobs never end`);
    for (let at = entries.length - 1; at >= 0; at--) {
      const entry = entries[at];
      if (entry === undefined) continue;
      if (entry.place !== null) entry.ranMs += now - last;
      if (entry.leaving !== null && entry.leaving.until === now) {
        entry.leaving = null;
        policy.onLeft?.(entry, now);
      }
      if (entry.endsAt > now) continue;
      entries.splice(at, 1);
      policy.onEnded?.(entry, now);
      ends.push(entry.end(now));
      onEnded?.(ends.length);
    }
    for (let task = tasks[submitted]; task !== undefined && task.job.submitMs <= now; task = tasks[submitted])
      entries.push(new Entry(task, submitted++));
    policy.decide(entries, now);
  }
  return ends;
}

/** The GPUs on which no entry runs. Those of leaving entries are among them. */
export function unusedGpus(entries: readonly Entry[], cluster: Cluster): FreeGpus {
  const unused = new FreeGpus(cluster);
  for (const { place, task } of entries) if (place !== null) unused.take(place.machines, task.gpusPerNode);
  return unused;
}
