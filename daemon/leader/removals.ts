import type { Logger } from "../../runtime/logger.ts";
import type { Store } from "../store/store.ts";
import { stageOfRemoval } from "../voters/removal.ts";

const CHECK_INTERVAL_MS = 500;

export interface RemovalsOptions {
  readonly store: Store;
  readonly now: () => number;
  readonly log: Logger;
}

/** Forgets the nodes that have left the mesh, while this daemon leads. Returns the stop function. */
export function startRemovals({ store, now, log }: RemovalsOptions): () => void {
  let busy = false;
  const check = async (): Promise<void> => {
    const [view, members] = [store.view(), store.members()];
    const gone = [...view.nodes.values()].filter((node) => stageOfRemoval(view, members, node) === "over");
    for (const node of gone) {
      const result = await store.propose({ kind: "forgetNode", at: now(), node: node.id });
      if (result.kind === "applied") log(`node ${node.id} has left the mesh`);
    }
  };
  const timer = setInterval(() => {
    if (busy || !store.leadership().leads) return;
    busy = true;
    check()
      .catch((error: unknown) => log(`a removed node was not forgotten: ${String(error)}`))
      .finally(() => (busy = false));
  }, CHECK_INTERVAL_MS);
  return () => clearInterval(timer);
}
