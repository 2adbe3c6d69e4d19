import { Heap } from "./heap.ts";

/** A job as a course knows it. All times are in ms from now. */
export interface Load {
  readonly gpus: number;
  readonly runMs: number;
  /** Of the jobs that wait, the one with the least goes first. */
  readonly work: number;
  /** Once a job has come after this time, this one goes before all that are still patient. */
  readonly ageingDeadline: number;
}

/** One way in which things may go. */
export interface ForecastSample {
  /** Those that no job holds now. */
  readonly freeGpus: number;
  readonly running: readonly Pick<Load, "gpus" | "runMs">[];
  readonly waiting: readonly Load[];
  /** When the newest of them came. */
  readonly newestAt: number;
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
  let { freeGpus, newestAt } = course;
  let next = coming.next();
  for (let end = ends.first; end !== undefined; end = ends.first) {
    const now = end.key;
    ends.removeFirst();
    freeGpus += end.value;
    for (
      ;
      next.done !== true && next.value.at <= now && newestAt < own.ageingDeadline;
      next = coming.next()
    ) {
      newestAt = next.value.at;
      queue.add(next.value.load);
    }
    const mayPass = backfills();
    for (;;) {
      const first = queue.first(newestAt, mayPass ? freeGpus : Infinity);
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
  readonly #sizes = new Map<number, { readonly byWork: Heap<Load>; readonly byStarvation: Heap<Load> }>();
  readonly #gone = new Set<Load>();

  add(load: Load): void {
    const size = this.#sizes.get(load.gpus) ?? { byWork: new Heap(), byStarvation: new Heap() };
    this.#sizes.set(load.gpus, size);
    size.byWork.add(load.work, load);
    size.byStarvation.add(load.ageingDeadline, load);
  }

  remove(load: Load): void {
    this.#gone.add(load);
  }

  /** The first in the order among those with at most so many GPUs. */
  first(newestAt: number, gpusMax: number): Load | undefined {
    let [impatient, smallest]: (Load | undefined)[] = [];
    for (const [gpus, { byWork, byStarvation }] of this.#sizes) {
      const [small, old] = gpus > gpusMax ? [] : [this.#firstOf(byWork), this.#firstOf(byStarvation)];
      if (small !== undefined && small.work < (smallest?.work ?? Infinity)) smallest = small;
      if (old !== undefined && old.ageingDeadline <= (impatient?.ageingDeadline ?? newestAt)) impatient = old;
    }
    return impatient ?? smallest;
  }

  #firstOf(heap: Heap<Load>): Load | undefined {
    while (heap.first !== undefined && this.#gone.has(heap.first.value)) heap.removeFirst();
    return heap.first?.value;
  }
}
