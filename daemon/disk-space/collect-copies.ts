import { statfs } from "node:fs/promises";
import { logsKey } from "../../model/copies.ts";
import type { LogCopies } from "../artifacts/logs/log-copies.ts";
import type { KeptResults } from "../artifacts/results/kept-results.ts";
import { findExpiredResults, selectCopiesForDeletion, type LogsCopy } from "./copy-retention.ts";
import { diskUseOf, removeEmptyFolders, removeFolders } from "./disk-use.ts";
import type { GateClient } from "./gate-client.ts";
import type { RetentionPolicy } from "./retention-policy.ts";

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
export async function collectCopies(stores: CopyStores): Promise<void> {
  const { gate, policy } = stores;
  const results = await Array.fromAsync(stores.results.attempts());
  const shippedLogs = await Array.fromAsync(stores.logCopies.attempts());
  const verdicts = await gate.settle([...results, ...shippedLogs].map(({ job }) => job));

  const expired = findExpiredResults(results, verdicts, policy);
  await gate.reportExpiry(expired.flatMap(({ ids }) => ids));

  const copies = { results, shippedLogs, logsInResults: await measureLogs(results) };
  const { bsize, blocks } = await statfs(stores.scratch);
  await removeFolders(selectCopiesForDeletion(copies, verdicts, policy, bsize * blocks));

  await forgetDepartedNodes(stores);
}

async function measureLogs(
  results: readonly { readonly job: number; readonly logs: readonly string[] }[],
): Promise<readonly LogsCopy[]> {
  const folders = results.flatMap(({ job, logs }) => logs.map((name) => ({ job, name })));
  const sizes = await diskUseOf(folders.map(({ name }) => name));
  return folders.map(({ job, name }, index) => ({ job, name, outputBytes: sizes[index] ?? 0 }));
}

/** The folder for a node's logs goes once it is empty and that node has left the mesh. */
async function forgetDepartedNodes({ logCopies, isMember, gate }: CopyStores): Promise<void> {
  const empty = await Array.fromAsync(logCopies.emptyOrigins());
  const departed = empty.filter((origin) => !isMember(origin));
  await gate.reportExpiry(departed.map(logsKey));
  await removeEmptyFolders(departed.map((origin) => logCopies.folder(origin)));
}
