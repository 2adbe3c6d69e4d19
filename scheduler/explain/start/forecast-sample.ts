import { Heap } from "./heap.ts";

/** A job as a course knows it. All times are in ms from now. */
export interface Load {
  readonly gpus: number;
  readonly runMs: number;
  /** When it was queued, with its penalty and priority counted in. The earliest goes first. */
  readonly standsSince: number;
}

/** One way in which things may go. */
export interface ForecastSample {
  /** Those that no job holds now. */
  readonly freeGpus: number;
  readonly running: readonly Pick<Load, "gpus" | "runMs">[];
  readonly waiting: readonly Load[];
  /** Asked whenever a job ends: whether jobs that fit now pass those that do not. */
  readonly backfills: () => boolean;
  /** In the order in which they come. */
  readonly coming: Iterator<{ readonly at: number; readonly load: Load }, void>;
}

/**
 * When (ms from now) one more waiting job starts; Infinity if the pool is too small for it. This is a sketch of the
 * scheduler that is quick enough to run many times, in which all GPUs are alike. The scheduler has just found no free capacity, so
 * nothing starts before a job has ended.
 */
export function startIn(course: ForecastSample, own: Load): number {
  const { running, waiting, coming, backfills } = course;
  const ends = new Heap<number>();
  const queue = new Waiting();
  for (const { gpus, runMs } of running) ends.add(runMs, gpus);
  for (const load of [...waiting, own]) queue.add(load);
  let { freeGpus } = course;
  let next = coming.next();
  for (let end = ends.first; end !== undefined; end = ends.first) {
    const now = end.key;
    ends.removeFirst();
    freeGpus += end.value;
    for (; next.done !== true && next.value.at <= Math.min(now, own.standsSince); next = coming.next())
      queue.add(next.value.load);
    const mayPass = backfills();
    for (;;) {
      const first = queue.first(mayPass ? freeGpus : Infinity);
      if (first === undefined || first.gpus > freeGpus) break;
      if (first === own) return now;
      queue.remove(first);
      freeGpus -= first.gpus;
      ends.add(now + first.runMs, first.gpus);
    }
  }
  return Infinity;
}

/** The waiting jobs, by their number of GPUs. */
class Waiting {
  readonly #sizes = new Map<number, Heap<Load>>();

  add(load: Load): void {
    this.#sizes.getOrInsertComputed(load.gpus, () => new Heap()).add(load.standsSince, load);
  }

  /** Only for the first of its size. */
  remove({ gpus }: Load): void {
    this.#sizes.get(gpus)?.removeFirst();
  }

  /** The first in the order among those with at most so many GPUs. */
  first(gpusMax: number): Load | undefined {
    let first: Load | undefined;
    for (const [gpus, size] of this.#sizes) {
      const load = gpus > gpusMax ? undefined : size.first?.value;
      if (load !== undefined && load.standsSince < (first?.standsSince ?? Infinity)) first = load;
    }
    return first;
  }
}
