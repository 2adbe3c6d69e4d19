import { backoffMs } from "../../runtime/backoff.ts";
import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import type { JobId, NodeId, PoolId } from "../../scheduler/model/ids.ts";
import type { ExportTask } from "../../scheduler/model/job/export.ts";
import type { JobSummary } from "../../scheduler/model/job/job.ts";
import type { Volume } from "../../scheduler/model/job/volume.ts";
import { exportFolder, listExporters, nextExportTask } from "../../scheduler/state/files/exports.ts";
import type { Peers } from "../mesh/peers.ts";
import type { Store } from "../state-store/store.ts";
import { orderBucketTask } from "../orders/bucket-order.ts";

const CHECK_INTERVAL_MS = 1_000;
/** For each node. A copy takes its size on that node's disk; a check of credentials must not wait for one. */
const AT_ONCE_MAX = { copies: 2, checks: 4 };
const RETRY = { firstMs: 5_000, maxMs: 300_000 };

interface ExportsOptions {
  readonly store: Store;
  readonly peers: Pick<Peers, "connection">;
  readonly now: () => number;
  readonly log: Logger;
}

interface Running {
  readonly node: NodeId | undefined;
  readonly kind: keyof typeof AT_ONCE_MAX;
  readonly stop: AbortController;
}

/**
 * Has nodes copy checkpoints and results to the buckets of jobs, while this daemon leads. A task can be repeated by any node, also
 * beside an earlier try, so it needs no lease. Returns the stop function.
 */
export function startExports({ store, peers, now, log }: ExportsOptions): () => void {
  const running = new Map<JobId, Running>();
  const retries = new Map<JobId, { readonly times: number; readonly notBefore: number }>();
  const onError = (error: unknown): void => log(`cannot record an export: ${String(error)}`, "warn");

  const perform = async (
    job: JobSummary,
    root: Volume,
    task: ExportTask,
    { node, stop: { signal } }: Running,
  ): Promise<void> => {
    const [view, { id }] = [store.view(), job];
    const folder = exportFolder(view, job);
    const bucket = { ...root, source: `${root.source}/${folder}` };
    if (node !== undefined && task.kind !== "check") log(`job ${id}: ${node} exports ${task.copy}`);
    const { failure: message, isDenied } = await orderBucketTask({ view, peers, signal }, job, {
      bucket,
      task,
      node,
    });
    if (signal.aborted) return;
    const times = (retries.get(id)?.times ?? 0) + 1;
    if (message === "") retries.delete(id);
    else retries.set(id, { times, notBefore: performance.now() + backoffMs(RETRY, times) });
    if (message === view.files.exports.get(id)?.problem) return;
    await store.propose({
      kind: "noteExport",
      at: now(),
      job: id,
      folder,
      task,
      ...(message !== "" && { failure: { message, isDenied } }),
    });
  };

  const round = (): void => {
    const view = store.view();
    const { exporting } = view.files;
    for (const [id, { node, stop }] of running)
      if (!exporting.has(id) || (node && view.nodes.get(node)?.state.kind !== "ready")) stop.abort();
    for (const id of retries.keys()) if (!exporting.has(id)) retries.delete(id);
    const exporters = new Map<PoolId | null, readonly NodeId[]>();
    for (const job of exporting.values()) {
      const { times = 0, notBefore = 0 } = retries.get(job.id) ?? {};
      const task =
        running.has(job.id) || performance.now() < notBefore ? null : nextExportTask(view, job, now());
      if (task === null || job.spec.export === undefined) continue;
      const { bucket } = job.spec.export;
      const onlyPool = bucket.identity ? job.spec.pool : null;
      const nodes = exporters.get(onlyPool) ?? listExporters(view, bucket, job.spec.pool);
      exporters.set(onlyPool, nodes);
      // After a failure the next node tries: this one may lack space, or a route.
      const [node, kind] = [
        nodes[(job.id + times) % nodes.length],
        task.kind === "check" ? "checks" : "copies",
      ] as const;
      if (
        [...running.values()].filter((one) => one.node === node && one.kind === kind).length >=
        AT_ONCE_MAX[kind]
      )
        continue;
      const work = { node, kind, stop: new AbortController() };
      running.set(job.id, work);
      void perform(job, bucket, task, work)
        .catch(onError)
        .finally(() => running.delete(job.id));
    }
  };

  const stopRounds = every(CHECK_INTERVAL_MS, round, { onError });
  return () => {
    stopRounds();
    for (const { stop } of running.values()) stop.abort();
  };
}
