import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import type { NodeId, Session } from "../../model/ids.ts";
import { activeAttempt } from "../../model/job/job.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Store } from "../state-store/store.ts";
import { SILENCE_MS } from "./timing.ts";

const TICK_INTERVAL_MS = 250;
/** A wait is committed this often, so the next leader repeats no more of it. */
const COMMIT_EVERY_MS = 30_000;
/** It is also committed when the end that users see is wrong by this much. */
const ERROR_MS_MAX = 5_000;

interface NodeTimeoutsOptions {
  readonly store: Store;
  readonly now: () => number;
  readonly log: Logger;
}

/**
 * Counts how long the mesh has waited for each lost node with paused parts, while this daemon leads. A tick counts for one
 * interval at the most. So neither time without a quorum counts, nor a stall of the leader, nor a jump of its clock.
 * Returns the stop function.
 */
export function startNodeTimeouts({ store, now, log }: NodeTimeoutsOptions): () => void {
  let waited = new Map<Session, number>();
  let ledMs = 0;
  let tickedAtMs = performance.now();
  const tick = async (): Promise<void> => {
    const passedMs = Math.min(performance.now() - tickedAtMs, TICK_INTERVAL_MS);
    tickedAtMs = performance.now();
    ledMs += passedMs;
    const before = waited;
    waited = new Map();
    const proposals = [];
    for (const { id: node, session, state } of store.view().nodes.values()) {
      const dueMs = state.kind === "lost" ? shortestWaitMs(store.view(), node) : Infinity;
      if (state.kind !== "lost" || dueMs === Infinity) continue;
      const committed = state.waited ?? { ms: 0, at: state.since };
      const waitedMs = Math.round((before.get(session) ?? committed.ms) + passedMs);
      waited.set(session, waitedMs);
      const [at, newMs] = [now(), waitedMs - committed.ms];
      const isOutdated = newMs >= COMMIT_EVERY_MS || Math.abs(at - committed.at - newMs) >= ERROR_MS_MAX;
      // The node may have come back with the quorum, and needs a moment to find this leader.
      if (ledMs >= SILENCE_MS && (waitedMs >= dueMs || isOutdated))
        proposals.push(store.propose({ kind: "noteWait", at, node, session, waitedMs }));
    }
    await Promise.all(proposals);
  };
  return every(TICK_INTERVAL_MS, tick, {
    onError: (error) => log(`cannot record how long a node has been lost: ${String(error)}`, "warn"),
  });
}

/** Infinity if no part on the node is paused. */
function shortestWaitMs(view: StateView, node: NodeId): number {
  const waits = view.allocationsOf(node).map(({ job: id }) => {
    const job = view.jobs.get(id);
    const parts = job === undefined ? [] : (activeAttempt(job)?.parts ?? []);
    return parts.find((part) => part.node === node)?.waitMs ?? Infinity;
  });
  return Math.min(...waits);
}
