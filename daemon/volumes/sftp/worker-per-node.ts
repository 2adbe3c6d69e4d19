interface Slot<Worker> {
  readonly worker: Worker;
  /** How many uses each of its nodes has open. */
  readonly uses: Map<string, number>;
}

/** Gives each node a worker of its own while there are enough, and then the one with the fewest nodes. */
export class WorkerPerNode<Worker> {
  readonly #slots: readonly Slot<Worker>[];

  constructor(workers: readonly Worker[]) {
    this.#slots = workers.map((worker) => ({ worker, uses: new Map() }));
  }

  /** A node keeps its worker until all its work has ended. */
  async use(node: string, work: (worker: Worker) => Promise<void>): Promise<void> {
    const { worker, uses } =
      this.#slots.find((slot) => slot.uses.has(node)) ??
      this.#slots.reduce((best, slot) => (slot.uses.size < best.uses.size ? slot : best));
    uses.set(node, (uses.get(node) ?? 0) + 1);
    try {
      await work(worker);
    } finally {
      const left = (uses.get(node) ?? 0) - 1;
      if (left === 0) uses.delete(node);
      else uses.set(node, left);
    }
  }
}
