import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import type { Store } from "../state-store/store.ts";
import { stageOfRemoval } from "../voters/removal.ts";

const CHECK_INTERVAL_MS = 500;

export interface RemovalsOptions {
  readonly store: Store;
  readonly now: () => number;
  readonly log: Logger;
}

/** Forgets the nodes that have left the mesh, while this daemon leads. Returns the stop function. */
export function startRemovals({ store, now, log }: RemovalsOptions): () => void {
  const check = async (): Promise<void> => {
    if (!store.leadership().leads) return;
    const [view, members] = [store.view(), store.members()];
    const gone = [...view.nodes.values()].filter((node) => stageOfRemoval(view, members, node) === "over");
    for (const node of gone) {
      const result = await store.propose({ kind: "forgetNode", at: now(), node: node.id });
      if (result.kind === "applied") log(`node ${node.id} has left the mesh`);
    }
  };
  return every(CHECK_INTERVAL_MS, check, {
    onError: (error) => log(`cannot delete the record of a removed node: ${String(error)}`, "warn"),
  });
}
