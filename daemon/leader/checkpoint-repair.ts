import type { Logger } from "../../runtime/logger.ts";
import { replicaCandidates, underReplicated } from "../../scheduler/explain/checkpoint-replicas.ts";
import type { JobId } from "../../scheduler/model/ids.ts";
import type { Code, JobRecord } from "../../scheduler/model/job/job.ts";
import { callPeer } from "../mesh/call-peer.ts";
import type { Peers } from "../mesh/peers.ts";
import type { Store } from "../store/store.ts";

const CHECK_EVERY_MS = 5_000;
const RETRY_AFTER_MS = 60_000;
const COPIES_AT_ONCE = 8;

interface RepairOptions {
  readonly store: Store;
  readonly peers: Pick<Peers, "connection">;
  readonly now: () => number;
  readonly log: Logger;
}

/** Replaces lost copies of the checkpoints of jobs that have not ended, while this daemon leads. Returns the stop function. */
export function startCheckpointRepair({ store, peers, now, log }: RepairOptions): () => void {
  const over = new AbortController();
  const copying = new Set<JobId>();
  const failedAt = new Map<JobId, number>();
  const repair = async (job: JobRecord, { id, nodes }: Code): Promise<void> => {
    for (const node of replicaCandidates(store.view(), job, nodes))
      try {
        await callPeer(peers, node, over.signal, ({ peer }, done) =>
          peer.keepTree({ id, from: [...nodes] }, done),
        );
        const change = { kind: "replicated", id, nodes: [...nodes, node] } as const;
        await store.propose({ kind: "noteCheckpoint", at: now(), job: job.id, change });
        return;
      } catch (error) {
        failedAt.set(job.id, now());
        if (!over.signal.aborted)
          log(`the checkpoint of job ${job.id} was not copied: ${String(error)}`, "warn");
      }
  };
  const timer = setInterval(() => {
    const view = store.view();
    for (const [job, at] of failedAt) if (now() - at > RETRY_AFTER_MS) failedAt.delete(job);
    for (const job of view.files.readers.values()) {
      if (copying.has(job.id) || failedAt.has(job.id)) continue;
      const tree = underReplicated(view, job);
      if (tree === null || copying.size >= COPIES_AT_ONCE) continue;
      copying.add(job.id);
      void repair(job, tree).finally(() => copying.delete(job.id));
    }
  }, CHECK_EVERY_MS);
  return () => {
    clearInterval(timer);
    over.abort();
  };
}
