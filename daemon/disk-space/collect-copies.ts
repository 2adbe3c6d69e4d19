import { statfs } from "node:fs/promises";
import { logsKey } from "../../scheduler/model/copies.ts";
import type { LogCopies } from "../artifacts/logs/log-copies.ts";
import type { KeptResults } from "../artifacts/results/kept-results.ts";
import { diskUseOf, removeEmptyFolders, removeFolders } from "./disk-use.ts";
import type { GateClient } from "./gate-client.ts";
import { selectForDeletion, type RetentionPolicy } from "./retention-policy.ts";

export interface CopyStores {
  /** Any folder on their disk. */
  readonly scratch: string;
  readonly results: KeptResults;
  readonly logCopies: LogCopies;
  readonly policy: RetentionPolicy;
  readonly isMember: (node: string) => boolean;
  readonly gate: GateClient;
}

/** Deletes this node's copies of other nodes' results and logs, once their job is removed or the retention policy says so. */
export async function collectCopies({
  scratch,
  results,
  logCopies,
  policy,
  isMember,
  gate,
}: CopyStores): Promise<void> {
  const [kept, shipped] = [
    await Array.fromAsync(results.attempts()),
    await Array.fromAsync(logCopies.attempts()),
  ];
  const { removed, ages } = await gate.settle([...kept, ...shipped].map(({ job }) => job));
  const gone = new Set(removed);
  const expired = kept.filter(({ job }) => (ages.get(job) ?? 0) > policy.filesMs);
  await gate.reportExpiry(expired.flatMap(({ ids }) => ids));

  const keptLogs = kept.flatMap(({ job, logs }) => logs.map((name) => ({ job, name })));
  const sizes = await diskUseOf(keptLogs.map(({ name }) => name));
  const logs = [...shipped, ...keptLogs.map((one, at) => ({ ...one, outputBytes: sizes[at] ?? 0 }))];
  const { bsize, blocks } = await statfs(scratch);
  const { folders, outputs } = selectForDeletion(
    logs.filter(({ job }) => ages.has(job)).map((one) => ({ ...one, ageMs: ages.get(one.job) ?? 0 })),
    policy,
    bsize * blocks,
  );
  await removeFolders([
    ...folders,
    ...outputs,
    ...shipped.flatMap(({ job, name }) => (gone.has(job) ? name : [])),
    ...[...expired, ...kept.filter(({ job }) => gone.has(job))].map(({ path }) => path),
  ]);

  const departed = (await Array.fromAsync(logCopies.emptyOrigins())).filter((origin) => !isMember(origin));
  await gate.reportExpiry(departed.map(logsKey));
  await removeEmptyFolders(departed.map((origin) => logCopies.folder(origin)));
}
