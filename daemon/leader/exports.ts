import { backoffMs } from "../../runtime/backoff.ts";
import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import type { JobId, NodeId, PoolId } from "../../model/ids.ts";
import { findExportTarget, type ExportTarget, type ExportTask } from "../../model/job/export.ts";
import { isTerminal, type JobSummary } from "../../model/job/job.ts";
import {
  exportFolder,
  findResultsTask,
  labelCopy,
  listExporters,
  mayGetExporter,
  nextExportTask,
} from "../../state/files/exports.ts";
import type { Peers } from "../mesh/peers.ts";
import type { Store } from "../state-store/store.ts";
import { orderBucketTask } from "../orders/bucket-order.ts";
import { defined } from "../../model/defined.ts";
import { remainsOf } from "../../model/job/removal.ts";

const CHECK_INTERVAL_MS = 1_000;
/** For each node. A check of credentials must not wait for a copy. */
const AT_ONCE_MAX = { copies: 2, checks: 4 };
export const RETRY = { firstMs: 5_000, maxMs: 300_000 };
/** A pool has the time of so many tries to order a machine in place of its last exporter. */
const TRIES_WITHOUT_EXPORTER = 3;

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
  readonly revision: number | undefined;
}

interface Retry extends Pick<Running, "revision"> {
  readonly times: number;
  readonly notBefore: number;
}

/**
 * Has nodes copy checkpoints and results to the buckets of jobs, while this daemon leads. A task can be repeated by any node, also
 * beside an earlier try, so it needs no lease. Returns the stop function.
 */
export function startExports({ store, peers, now, log }: ExportsOptions): () => void {
  const running = new Map<JobId, Running>();
  const retries = new Map<JobId, Retry>();
  const onError = (error: unknown): void => log(`cannot record an export: ${String(error)}`, "warn");

  const perform = async (
    job: JobSummary,
    target: ExportTarget,
    task: ExportTask,
    { node, revision, stop: { signal } }: Running,
  ): Promise<void> => {
    const [view, { id }] = [store.view(), job];
    const folder = exportFolder(view, job);
    const bucket = { ...target.bucket, source: `${target.bucket.source}/${folder}` };
    if (node !== undefined && task.kind !== "check") log(`job ${id}: ${node} exports ${task.copy}`);
    // The job's other secrets are not needed, and may be gone.
    const exported = { ...job, spec: { ...remainsOf(job.spec), export: target } };
    const order = (one: ExportTask) =>
      orderBucketTask({ view, peers, signal }, exported, {
        bucket,
        task: one,
        label: labelCopy(view, job, one),
        node,
      });
    const { failure: message, isDenied, ...reply } = await order(task);
    if (signal.aborted) return;
    const times = (retries.get(id)?.times ?? 0) + 1;
    const hasNobody =
      node === undefined && isTerminal(job.state) && !mayGetExporter(view, bucket, job.spec.pool);
    const hasWaited = times >= TRIES_WITHOUT_EXPORTER || view.files.exports.get(id)?.failures !== undefined;
    const isPermanent = reply.isPermanent || isDenied || (hasNobody && hasWaited);
    const isOutage = message !== "" && !isPermanent;
    if (isOutage)
      retries.set(id, { times, revision, notBefore: performance.now() + backoffMs(RETRY, times) });
    else retries.delete(id);
    const failure = message === "" ? undefined : { message, isDenied, ...(isPermanent && { isPermanent }) };
    const { copy, number } = reply;
    const done = task.kind === "checkpoint" && copy !== "" ? { ...task, copy, number } : task;
    if (!isOutage || message !== view.files.exports.get(id)?.problem)
      await store.propose({
        kind: "noteExport",
        at: now(),
        job: id,
        folder,
        task: done,
        ...defined({ failure, revision }),
      });
    // The outage may be of the checkpoint's holders alone. The results go ahead, and are recorded in their own turn.
    const results = isOutage && task.kind === "checkpoint" ? findResultsTask(view, job) : null;
    if (results !== null) await order(results);
  };

  const round = (): void => {
    const view = store.view();
    const { exporting, exports } = view.files;
    const isCurrent = (id: JobId, revision?: number): boolean =>
      exporting.has(id) && exports.get(id)?.revision === revision;
    for (const [id, { node, stop, revision }] of running)
      if (!isCurrent(id, revision) || (node && view.nodes.get(node)?.state.kind !== "ready")) stop.abort();
    for (const [id, { revision }] of retries) if (!isCurrent(id, revision)) retries.delete(id);
    const exporters = new Map<PoolId | null, readonly NodeId[]>();
    for (const job of exporting.values()) {
      const { times = 0, notBefore = 0 } = retries.get(job.id) ?? {};
      const task =
        running.has(job.id) || performance.now() < notBefore ? null : nextExportTask(view, job, now());
      const target = findExportTarget(exports, job);
      if (task === null || target === undefined) continue;
      const { bucket } = target;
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
      const work = { node, kind, stop: new AbortController(), revision: exports.get(job.id)?.revision };
      running.set(job.id, work);
      void perform(job, target, task, work)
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
