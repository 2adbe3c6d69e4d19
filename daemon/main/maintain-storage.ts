import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { Prefetcher } from "../node/artifact-services/prefetcher.ts";
import { listNames } from "../../runtime/list-names.ts";
import { parseLogsKey } from "../../model/copies.ts";
import { parseResultsKey } from "../../model/job/results.ts";
import type { Agent } from "../agent/agent.ts";
import { jobOfKey } from "../agent/ledger.ts";
import { cleanSetups } from "../agent/part/code-setup/clean-setups.ts";
import { Audit, type AuditOptions } from "../artifacts/audit.ts";
import { CACHE_MS } from "../../model/job/retention.ts";
import { DIGEST_BYTES } from "../artifacts/blobs/content-store.ts";
import { collectReceipts } from "../artifacts/receipts.ts";
import { Collector } from "../disk-space/collector.ts";
import { GateClient } from "../disk-space/gate-client.ts";
import type { RetentionPolicy } from "../disk-space/retention-policy.ts";
import { Retention } from "../disk-space/retention.ts";
import { PulledImages } from "../executor/containers/pulled-images.ts";
import type { NodeStorage } from "../node/artifact-services/open-storage.ts";
import type { DataFolder } from "../setup/data-folder.ts";
import type { JobFilesService } from "../agent/output/job-files-service.ts";
import { HeldResults } from "../node/artifact-services/held-results.ts";
import { DiskMeter } from "../disk-space/disk-meter.ts";

interface Maintained {
  readonly jobFiles: JobFilesService;
  readonly folder: DataFolder;
  readonly agent: Agent;
}

/** Copies this node's logs and audits its artifacts, until the daemon shuts down. */
export function maintainStorage(
  stores: NodeStorage,
  { folder, agent, jobFiles }: Maintained,
  lease: AuditOptions["lease"],
  ending: AbortSignal,
): void {
  const { mesh, blobStore, results, transfers, logCopies, logShipper } = stores;
  const { chunks } = blobStore;
  logShipper.shipUntil(ending);

  const held = new HeldResults(stores, jobFiles);
  const checks: AuditOptions["checks"] = {
    chunks: chunks.check,
    tree: transfers.check,
    logs: async (id) => existsSync(logCopies.folder(parseLogsKey(id) ?? "")),
    folders: async (id, { verify, signal }) => {
      const part = parseResultsKey(id);
      // Results with damage that cannot be repaired still count, or nothing would keep the node with their last copy.
      if (verify) await held.verify(part, signal);
      const isOwn = part.node === mesh.self && existsSync(join(folder.jobs, dirname(id)));
      return isOwn || (await results.written(part)) !== null;
    },
  };
  const attempts = async (): Promise<string[]> =>
    (await listNames(folder.jobs)).filter((name) => {
      const [job, attempt] = [jobOfKey(name), Number(name.split(".")[1])];
      return job !== null && agent.part(job, attempt)?.entry.noResults !== true;
    });
  const verifyCaches = (signal: AbortSignal): Promise<void> => stores.dataSets.verify(mesh.log, signal);
  new Audit({
    ...mesh,
    checks,
    verifyCaches,
    attempts,
    labels: () => transfers.labels(),
    lease,
  }).repeatUntil(ending);
}

export function openCollector(
  stores: NodeStorage,
  { folder, agent, jobFiles }: Maintained,
  policy: RetentionPolicy,
  prefetcher: Prefetcher,
): { readonly collector: Collector; readonly retention: Retention; readonly diskMeter: DiskMeter } {
  const { mesh, blobStore, results, transfers, checkpoints, dataSets, logCopies, receiptsRoot } = stores;
  const { chunks } = blobStore;
  const common = { gate: new GateClient(mesh), scratch: folder.scratch, log: mesh.log };
  const retention = new Retention({ ...common, folder: folder.path, self: mesh.self, agent, rules: policy });
  const isStored = async (digest: string): Promise<boolean> =>
    (await transfers.hasBlock(digest)) ||
    (await chunks.bytes([Buffer.from(digest, "hex")])) !== null ||
    (digest.length === 2 * DIGEST_BYTES && blobStore.has(digest));
  const collector = new Collector({
    ...common,
    retention,
    space: stores.space,
    results,
    logCopies,
    policy,
    isMember: (node) => mesh.directory.byName(node) !== undefined,
    trees: checkpoints.trees,
    caches: [dataSets, chunks, checkpoints.trees, new PulledImages(folder.executor)],
    collectPrefetched: prefetcher.collect,
    onPruned: (id, coverage) => new HeldResults(stores, jobFiles).forgetSuperseded(id, coverage),
    housekeeping: [
      () => chunks.removeStrays(Date.now() - CACHE_MS),
      () => stores.manifests.collect([folder.jobs, results.folder]),
      () => collectReceipts(receiptsRoot, isStored),
      (isUrgent) => cleanSetups(folder.scratch, isUrgent),
    ],
  });
  return { collector, retention, diskMeter: new DiskMeter(folder.scratch) };
}

export function openPrefetcher(
  { transfers, dataSets }: NodeStorage,
  { folder, agent }: Maintained,
  { dataMounts }: { readonly dataMounts?: string | undefined },
): Prefetcher {
  return new Prefetcher({
    transfers,
    dataSets,
    images: new PulledImages(folder.executor),
    scratch: folder.scratch,
    hasDataMounts: dataMounts !== undefined,
    isPreparing: (job) => agent.parts().some(({ entry }) => entry.job === job && entry.kind === "assigned"),
  });
}
