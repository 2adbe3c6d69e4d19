import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import { DRAINER, type DrainNodes } from "../../model/node/drain-command.ts";
import { copyReserveMs, evictionDeadlineOf } from "../../model/node/notice.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Store } from "../state-store/store.ts";

const CHECK_INTERVAL_MS = 250;

export interface EvictionsOptions {
  readonly store: Store;
  readonly now: () => number;
  readonly log: Logger;
}

/**
 * Moves jobs off nodes that their cloud is about to take away or restart, while this daemon leads. A node that stays
 * after all, or that comes back, takes jobs again. Returns the stop function.
 */
export function startEvictions({ store, now, log }: EvictionsOptions): () => void {
  const check = async (): Promise<void> => {
    if (!store.leadership().leads) return;
    for (const node of store.view().nodes.values().filter(mayConcern).toArray()) {
      const at = now();
      const request = { at, requestId: `eviction-${node.session}-${at}`, nodes: [node.id] };
      const drain = drainFor(store.view(), node, at);
      if (drain === "resume") await store.propose({ kind: "resumeNodes", ...request });
      else if (drain !== null) {
        log(`node ${node.id} is drained: ${drain.reason}`);
        await store.propose({ kind: "drainNodes", ...request, ...drain });
      }
    }
  };
  return every(CHECK_INTERVAL_MS, check, {
    onError: (error) => log(`cannot move jobs off an evicted node: ${String(error)}`, "warn"),
  });
}

/** Most nodes of a large mesh have neither a fault nor a drain. */
function mayConcern({ state, drain, facts }: NodeRecord): boolean {
  return state.kind === "ready" && (drain !== null || (facts?.faults?.length ?? 0) > 0);
}

/** The drain that the node needs now, `resume` if it no longer needs the mesh's own, and null if all is well. */
export function drainFor(
  view: Pick<StateView, "allocationsOf" | "liveJob">,
  node: NodeRecord,
  now: number,
): Pick<DrainNodes, "by" | "reason" | "deadline"> | "resume" | null {
  const jobs = view.allocationsOf(node.id).flatMap(({ job }) => view.liveJob(job) ?? []);
  const departure = evictionDeadlineOf(
    node,
    jobs.map(({ spec }) => spec),
    now,
    jobs.reduce((sum, job) => sum + copyReserveMs(job), 0),
  );
  const { drain, leaving } = node;
  if (departure === null) return drain?.by === DRAINER && leaving === undefined ? "resume" : null;
  const deadline = Math.max(now, departure.at);
  if (drain === null) return { by: DRAINER, reason: departure.reason, deadline };
  if (jobs.length === 0 || (drain.deadline ?? Infinity) <= deadline) return null;
  // An operator's drain stays when the notice is over.
  return { by: drain.by, reason: drain.by === DRAINER ? departure.reason : drain.reason, deadline };
}
