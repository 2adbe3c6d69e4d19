import { FreeGpus } from "../queue/free-gpus.ts";
import type { Task } from "../queue/task.ts";
import type { Entry } from "../queue/timeline.ts";

/** The machines that an entry holds. */
export interface Allocation {
  readonly entry: Entry;
  readonly machines: readonly number[];
}

interface Fit<T> {
  readonly released: readonly T[];
  readonly machines: readonly number[];
  /** The GPUs that are then free beside the task. */
  readonly spare: FreeGpus;
}

/**
 * Plans the release of allocations, in their order, until the task fits. Null if it never does.
 *
 * @param allowed the only GPUs that the task may take; null for all
 */
export function releaseUntilFit<T extends Allocation>(
  task: Task,
  free: FreeGpus,
  allocations: readonly T[],
  allowed: FreeGpus | null = null,
): Fit<T> | null {
  const spare = new FreeGpus(free.free);
  const fits = (machine: number): boolean =>
    spare.has(machine, task.gpusPerNode) && (allowed?.has(machine, task.gpusPerNode) ?? true);
  let missing = task.nodeCount - spare.free.filter((_, machine) => fits(machine)).length;
  let count = 0;
  for (const { entry, machines } of allocations) {
    if (missing <= 0) break;
    for (const machine of machines) if (fits(machine)) missing++;
    spare.give(machines, entry.task.gpusPerNode);
    for (const machine of machines) if (fits(machine)) missing--;
    count++;
  }
  const machines = (allowed === null ? spare : spare.intersect(allowed)).find(task);
  if (machines === null) return null;
  spare.take(machines, task.gpusPerNode);
  return { released: allocations.slice(0, count), machines, spare };
}

/** Preempts those of the released entries that cannot stay beside the task, and adds their GPUs to `soonFree`. */
export function preemptReleased({ released, spare }: Fit<Allocation>, soonFree: FreeGpus, now: number): void {
  for (const { entry, machines } of released.toReversed()) {
    const isSpared = spare.take(machines, entry.task.gpusPerNode);
    if (isSpared) continue;
    entry.stop(now);
    soonFree.give(machines, entry.task.gpusPerNode);
  }
}
