import { existsSync } from "node:fs";
import { rm, statfs } from "node:fs/promises";
import { dirname, join } from "node:path";
import { parseLogsKey } from "../../scheduler/model/copies.ts";
import { parseResultsKey } from "../../scheduler/model/job/results.ts";
import { cleanSetups } from "../agent/part/code-setup/clean-setups.ts";
import { Audit, type AuditOptions } from "../artifacts/audit.ts";
import { CACHE_MS, Collector } from "../artifacts/collector.ts";
import { collectReceipts } from "../artifacts/receipts.ts";
import { selectForDeletion, type RetentionPolicy } from "../disk-space/retention-policy.ts";
import type { NodeStorage } from "../node/artifact-services/open-storage.ts";
import type { DataFolder } from "../setup/data-folder.ts";

interface Maintenance {
  readonly folder: DataFolder;
  readonly policy: RetentionPolicy;
  readonly session: () => number | null;
  readonly ending: AbortSignal;
}

/** Copies this node's logs, audits its artifacts and collects the unneeded ones, until the daemon shuts down. */
export function maintainStorage(stores: NodeStorage, { folder, policy, session, ending }: Maintenance): void {
  const { mesh, blobStore, transfers, checkpoints, dataSets, logCopies, logShipper, receiptsRoot } = stores;
  const { chunks, results } = blobStore;
  logShipper.shipUntil(ending);

  const checks: AuditOptions["checks"] = {
    chunks: chunks.check,
    tree: transfers.check,
    logs: async (id) => existsSync(logCopies.folder(parseLogsKey(id) ?? "")),
    folders: async (id) => {
      const part = parseResultsKey(id);
      const isOwn = part.node === mesh.self && existsSync(join(folder.jobs, dirname(id)));
      return isOwn || (await results.written(part)) !== null;
    },
  };
  new Audit({ ...mesh, checks, labels: () => transfers.labels(), session }).repeatUntil(ending);

  const collector = new Collector(mesh);
  const isStored = async (digest: string): Promise<boolean> =>
    (await transfers.hasBlock(digest)) ||
    (await chunks.has(Buffer.from(digest, "hex"))) ||
    blobStore.has(digest);
  const collectLogs = async (): Promise<void> => {
    const attempts = [];
    for await (const attempt of logCopies.attempts()) attempts.push(attempt);
    const { ended, removed } = await collector.findSettled(new Set(attempts.map(({ job }) => job)));
    const { bsize, blocks } = await statfs(folder.scratch);
    const disk = { nowMs: Date.now(), sinceMs: 0, diskBytes: bsize * blocks };
    const { folders, outputs } = selectForDeletion(
      attempts.filter(({ job }) => ended.has(job)),
      policy,
      disk,
    );
    for (const path of [
      ...folders,
      ...outputs,
      ...attempts.flatMap(({ job, name }) => (removed.has(job) ? name : [])),
    ])
      await rm(path, { recursive: true, force: true });
  };
  const passes = [
    ...[dataSets, chunks, checkpoints.trees].map((cache) => () => collector.collect(cache)),
    async () => results.remove((await collector.findSettled(await results.jobs())).removed),
    collectLogs,
    () => chunks.removeStrays(Date.now() - CACHE_MS),
    () => collectReceipts(receiptsRoot, isStored),
    () => cleanSetups(folder.scratch),
  ];
  Collector.repeatUntil(ending, passes, mesh.log);
}
