import { FreeGpus } from "../queue/free-gpus.ts";
import type { Task } from "../queue/task.ts";
import { unusedGpus, type Entry, type Policy } from "../queue/timeline.ts";
import type { Workload } from "./workload.ts";

const DAY_MS = 86_400_000;
/** PriorityDecayHalfLife and PriorityMaxAge are Slurm's defaults. The weights have none. */
const HALF_LIFE_MS = 7 * DAY_MS;
const AGE_MS_MAX = 7 * DAY_MS;
const FAIR_SHARE_WEIGHT = 10_000;
const AGE_WEIGHT = 1_000;
/** Backfill plans a job without a time limit as this long. */
const UNLIMITED_MS = 365 * DAY_MS;

/** The start of the first job that does not fit, and the GPUs that it leaves free then. */
interface Reservation {
  readonly at: number;
  readonly spare: FreeGpus;
}

/** Slurm's rules: multifactor priority by fair share and age, EASY backfill, and no preemption. */
export function slurmPolicy({ tasks, cluster }: Workload): Policy {
  const usage = new Usage(tasks);
  /** In the order of their starts, which decides among equal ends. */
  let running: Entry[] = [];
  const decide = (entries: readonly Entry[], now: number): void => {
    const fairShares = usage.advance(now);
    const queue = entries.filter(({ isWaiting }) => isWaiting);
    for (const entry of queue) {
      const { user, submitMs } = entry.task.job;
      const age = Math.min(1, (now - submitMs) / AGE_MS_MAX);
      entry.rank = FAIR_SHARE_WEIGHT * (fairShares.get(user) ?? 0) + AGE_WEIGHT * age;
    }
    queue.sort((a, b) => b.rank - a.rank || a.turn - b.turn);
    running = running.filter(({ place }) => place !== null);
    backfill(queue, running, unusedGpus(running, cluster), now);
    usage.charge(running);
  };
  return { decide };
}

/** Starts the entries that may start, and adds them to `running`. */
function backfill(queue: readonly Entry[], running: Entry[], free: FreeGpus, now: number): void {
  let reservation: Reservation | null = null;
  for (const entry of queue) {
    const { task } = entry;
    const spare = reservation !== null && now + plannedMs(task) > reservation.at ? reservation.spare : null;
    const machines = (spare === null ? free : free.intersect(spare)).find(task);
    if (machines === null) {
      reservation ??= reserve(task, running, free);
      continue;
    }
    free.take(machines, task.gpusPerNode);
    spare?.take(machines, task.gpusPerNode);
    entry.start(machines, now);
    running.push(entry);
  }
}

function reserve(task: Task, entries: readonly Entry[], free: FreeGpus): Reservation | null {
  const spare = new FreeGpus(free.free);
  const releases = entries.flatMap(({ place, task: running }) =>
    place === null ? [] : [{ ...place, gpus: running.gpusPerNode, at: place.since + plannedMs(running) }],
  );
  for (const release of releases.toSorted((a, b) => a.at - b.at)) {
    spare.give(release.machines, release.gpus);
    const machines = spare.find(task);
    if (machines === null) continue;
    spare.take(machines, task.gpusPerNode);
    return { at: release.at, spare };
  }
  return null;
}

function plannedMs({ limitMs }: Task): number {
  return limitMs ?? UNLIMITED_MS;
}

/** Each user's decaying GPU time. All users have equal shares. */
class Usage {
  readonly #gpuMs: Map<string, number>;
  readonly #held = new Map<string, number>();
  #at = 0;

  constructor(tasks: readonly Task[]) {
    this.#gpuMs = new Map(tasks.map(({ job }) => [job.user, 0]));
  }

  /** Returns each user's classic fair-share factor at `now`: 1 without usage, and 0.5 for exactly their share. */
  advance(now: number): ReadonlyMap<string, number> {
    const passedMs = now - this.#at;
    const decay = 2 ** (-passedMs / HALF_LIFE_MS);
    this.#at = now;
    for (const [user, gpuMs] of this.#gpuMs)
      this.#gpuMs.set(user, gpuMs * decay + (this.#held.get(user) ?? 0) * passedMs);
    const total = this.#gpuMs.values().reduce((sum, gpuMs) => sum + gpuMs, 1);
    const users = this.#gpuMs.size;
    return new Map(this.#gpuMs.entries().map(([user, gpuMs]) => [user, 2 ** (-(gpuMs / total) * users)]));
  }

  /** Charges the running entries until the next call. */
  charge(entries: readonly Entry[]): void {
    this.#held.clear();
    for (const { place, task } of entries) {
      const { user, gpus } = task.job;
      if (place !== null) this.#held.set(user, (this.#held.get(user) ?? 0) + gpus);
    }
  }
}
