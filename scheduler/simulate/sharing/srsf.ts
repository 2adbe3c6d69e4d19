import { FreeGpus } from "../queue/free-gpus.ts";
import { unusedGpus, type Entry, type Policy } from "../queue/timeline.ts";
import { preemptReleased, releaseUntilFit } from "./allocations.ts";
import { COSTS, type Workload } from "./workload.ts";

/**
 * Shortest remaining service first. It knows all run times, and reserves nothing. Unlike the `srsf` of
 * `simulate queue --policy`, it preempts only resumable jobs, and waits until they have left.
 */
export function srsfPolicy({ cluster }: Workload): Policy {
  const decide = (entries: readonly Entry[], now: number): void => {
    for (const entry of entries) entry.rank = entry.remainingMs(now) * entry.task.job.gpus;
    const soonFree = unusedGpus(entries, cluster);
    const free = new FreeGpus(soonFree.free);
    for (const { leaving, task } of entries)
      if (leaving !== null) free.take(leaving.machines, task.gpusPerNode);
    const refusedShapes = new Set<string>();
    const queue = entries.filter(({ isWaiting }) => isWaiting).toSorted((a, b) => a.rank - b.rank);
    for (const entry of queue) {
      const { task } = entry;
      const shape = `${task.nodeCount}x${task.gpusPerNode}`;
      if (refusedShapes.has(shape)) continue;
      const atOnce = free.intersect(soonFree).find(task);
      if (atOnce !== null) {
        free.take(atOnce, task.gpusPerNode);
        entry.start(atOnce, now);
      }
      const machines = atOnce ?? soonFree.find(task) ?? preemptFor(entry, entries, soonFree, now);
      if (machines === null) refusedShapes.add(shape);
      else soonFree.take(machines, task.gpusPerNode);
    }
  };
  return { decide };
}

/** Preempts the jobs with the most service left, and adds their GPUs to `soonFree`. Null if the entry cannot fit. */
function preemptFor(
  { task, rank }: Entry,
  entries: readonly Entry[],
  soonFree: FreeGpus,
  now: number,
): readonly number[] | null {
  const isWorthIt = (victim: Entry): boolean =>
    victim.task.hasCheckpoint && victim.rank > rank + COSTS.saveEveryMs * victim.task.job.gpus;
  const candidates = entries
    .flatMap((entry) => (entry.place !== null && isWorthIt(entry) ? [{ entry, ...entry.place }] : []))
    .toSorted((a, b) => b.entry.rank - a.entry.rank);
  const fit = releaseUntilFit(task, soonFree, candidates);
  if (fit === null) return null;
  preemptReleased(fit, soonFree, now);
  return fit.machines;
}
