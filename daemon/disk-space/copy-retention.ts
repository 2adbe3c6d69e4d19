import type { Settled } from "./gate-client.ts";
import { selectForDeletion, type RetentionPolicy } from "./retention-policy.ts";

/** A job without a verdict keeps all its copies. */
type Verdicts = Pick<Settled, "removed" | "ages">;

export interface ResultsCopy {
  readonly job: number;
  readonly path: string;
}

export interface LogsCopy {
  readonly job: number;
  /** The path of its folder. */
  readonly name: string;
  readonly outputBytes: number;
}

/** This node's copies of other nodes' files. */
export interface Copies {
  readonly results: readonly ResultsCopy[];
  /** Folders inside those of `results`. They go with them, or earlier. */
  readonly logsInResults: readonly LogsCopy[];
  readonly shippedLogs: readonly LogsCopy[];
}

/** The folders that go. */
export function selectCopiesForDeletion(
  { results, logsInResults, shippedLogs }: Copies,
  verdicts: Verdicts,
  policy: RetentionPolicy,
  diskBytes: number,
): readonly string[] {
  const removed = new Set(verdicts.removed);
  const expiredLogs = findExpiredLogs(shippedLogs.concat(logsInResults), verdicts, policy, diskBytes);
  const removedLogs = shippedLogs.filter(({ job }) => removed.has(job)).map(({ name }) => name);
  const expiredResults = findExpiredResults(results, verdicts, policy).map(({ path }) => path);
  const removedResults = results.filter(({ job }) => removed.has(job)).map(({ path }) => path);
  return [expiredLogs, removedLogs, expiredResults, removedResults].flat();
}

/** Results expire only by age, never for lack of space. */
export function findExpiredResults<Copy extends ResultsCopy>(
  results: readonly Copy[],
  { ages }: Verdicts,
  { filesMs }: RetentionPolicy,
): readonly Copy[] {
  return results.filter(({ job }) => (ages.get(job) ?? 0) > filesMs);
}

/** Logs expire like this node's own: by age, and beyond their share of the disk. */
function findExpiredLogs(
  logs: readonly LogsCopy[],
  { ages }: Verdicts,
  policy: RetentionPolicy,
  diskBytes: number,
): readonly string[] {
  const ended = logs.flatMap(({ job, name, outputBytes }) => {
    const ageMs = ages.get(job);
    return ageMs === undefined ? [] : { name, ageMs, outputBytes };
  });
  const { folders, outputs } = selectForDeletion(ended, policy, diskBytes);
  return folders.concat(outputs);
}
