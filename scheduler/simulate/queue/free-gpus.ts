import type { Cluster } from "../traces/cluster.ts";
import type { Task } from "./task.ts";

/** The free GPUs of each machine, while places are given out. */
export class FreeGpus {
  readonly #free: number[];

  constructor(free: Cluster) {
    this.#free = [...free];
  }

  get free(): readonly number[] {
    return this.#free;
  }

  has(machine: number, gpus: number): boolean {
    return (this.#free[machine] ?? 0) >= gpus;
  }

  /** The GPUs that are free both here and there. */
  intersect(other: FreeGpus): FreeGpus {
    return new FreeGpus(this.#free.map((free, machine) => Math.min(free, other.#free[machine] ?? 0)));
  }

  /** Takes the place if all of it is free. */
  take(machines: readonly number[], gpus: number): boolean {
    if (machines.some((machine) => !this.has(machine, gpus))) return false;
    for (const machine of machines) this.#free[machine] = (this.#free[machine] ?? 0) - gpus;
    return true;
  }

  give(machines: readonly number[], gpus: number): void {
    for (const machine of machines) this.#free[machine] = (this.#free[machine] ?? 0) + gpus;
  }

  /**
   * The machines on which the task fits best; null if there are not enough.
   *
   * @param costOf what it costs to take the task's GPUs of a machine; the cheapest go first
   */
  find(
    { nodeCount, gpusPerNode }: Task,
    costOf: (machine: number) => number = () => 0,
  ): readonly number[] | null {
    const found: { readonly machine: number; readonly cost: number; readonly free: number }[] = [];
    this.#free.forEach((free, machine) => {
      if (free >= gpusPerNode) found.push({ machine, free, cost: costOf(machine) });
    });
    if (found.length < nodeCount) return null;
    return found
      .toSorted((a, b) => a.cost - b.cost || a.free - b.free)
      .slice(0, nodeCount)
      .map(({ machine }) => machine);
  }
}
