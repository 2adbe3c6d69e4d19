import { Heap } from "./heap.ts";

/** A job as a course knows it. All times are in ms from now. */
export interface Load {
  readonly gpus: number;
  readonly runMs: number;
  /** When it was queued, with its penalty and priority counted in. The earliest goes first. */
  readonly standsSince: number;
}

type Order = "standsSince" | "runMs";

/** One way in which things may go. */
export interface ForecastSample {
  /** Those that no job holds now. */
  readonly freeGpus: number;
  readonly running: readonly Pick<Load, "gpus" | "runMs">[];
  readonly waiting: readonly Load[];
  /** Asked whenever a job ends: which of the jobs that fit pass one that does not. On its reservation only short ones do. */
  readonly backfills: () => Order | null;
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
    const passing = backfills();
    for (;;) {
      const head = queue.first("standsSince", Infinity);
      const first = (head?.gpus ?? 0) <= freeGpus ? head : passing && queue.first(passing, freeGpus);
      if (!first) break;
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
  readonly #sizes = new Map<number, Readonly<Record<Order, Heap<Load>>>>();
  readonly #gone = new Set<Load>();

  add(load: Load): void {
    const size = this.#sizes.getOrInsertComputed(load.gpus, () => ({
      standsSince: new Heap(),
      runMs: new Heap(),
    }));
    size.standsSince.add(load.standsSince, load);
    size.runMs.add(load.runMs, load);
  }

  remove(load: Load): void {
    this.#gone.add(load);
  }

  /** The first in the order among those with at most so many GPUs. */
  first(order: Order, gpusMax: number): Load | undefined {
    let first: Load | undefined;
    for (const [gpus, size] of this.#sizes) {
      const load = gpus > gpusMax ? undefined : this.#firstOf(size[order]);
      if (load !== undefined && load[order] < (first?.[order] ?? Infinity)) first = load;
    }
    return first;
  }

  #firstOf(heap: Heap<Load>): Load | undefined {
    while (heap.first !== undefined && this.#gone.has(heap.first.value)) heap.removeFirst();
    return heap.first?.value;
  }
}
