import type { PoolId } from "../../model/ids.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import type { PoolSize } from "../state-view.ts";

/** How much each pool has. A node counts only while it is ready. */
export class PoolIndex {
  readonly #sizes = new Map<PoolId, PoolSize>();

  get(pool: PoolId): PoolSize {
    return this.#sizes.get(pool) ?? { gpus: 0, slots: 0 };
  }

  move(before: NodeRecord | undefined, node: NodeRecord | undefined): void {
    this.#add(before, -1);
    this.#add(node, 1);
  }

  #add(node: NodeRecord | undefined, sign: 1 | -1): void {
    if (node?.state.kind !== "ready" || node.facts === null) return;
    const { pool, inventory } = node.facts;
    const { gpus, slots } = this.get(pool);
    this.#sizes.set(pool, {
      gpus: gpus + sign * inventory.gpus.length,
      slots: slots + sign * inventory.slots,
    });
  }
}
