import { mkdir, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { writeDurably } from "../../runtime/node-files.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import type { BackupSchedule } from "../../model/backup.ts";
import { files } from "../guarded-fs/files.ts";
import type { Store } from "../state-store/store.ts";
import { createBackup } from "./backup.ts";

const CHECK_INTERVAL_MS = 1_000;
export const RETRY_AFTER_MS = 60_000;

interface BackupsOptions {
  readonly store: Store;
  readonly now: () => number;
  readonly log: Logger;
}

/** Writes the scheduled backups while this daemon leads. Returns the stop function. */
export function startBackups(options: BackupsOptions): () => void {
  return every(CHECK_INTERVAL_MS, () => backUpIfDue(options), {
    onError: (error) => options.log(`backups: ${errorMessage(error)}`, "warn"),
  });
}

export async function backUpIfDue({ store, now, log }: BackupsOptions): Promise<void> {
  const { mesh } = store.view();
  if (mesh?.backups === undefined || !isDue(mesh.backups, now())) return;
  const node = store.view().nodeByNumber(store.leadership().leader ?? 0)?.id ?? "";
  const at = now();
  const failure = await writeBackup(store, mesh.id, mesh.backups, at).then(() => null, errorMessage);
  if (failure !== null) log(`the scheduled backup failed: ${failure}`, "error");
  await store.propose({ kind: "noteBackup", at, node, salt: mesh.backups.key.salt, failure });
}

/** A time far ahead comes from a wrong clock, and must not suspend the backups. */
function isDue({ everyMs, written, failure }: BackupSchedule, now: number): boolean {
  if (failure !== undefined) return Math.abs(now - failure.at) >= RETRY_AFTER_MS;
  return written === undefined || Math.abs(now - written.at) >= everyMs;
}

/** Old backups are deleted only once the new one is on the disk. */
async function writeBackup(
  store: Store,
  meshId: string,
  { folder, key, keep }: BackupSchedule,
  at: number,
): Promise<void> {
  await files.mustAnswer(folder);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const prefix = `gpumesh-${meshId}-`;
  const name = `${prefix}${new Date(at).toISOString().replaceAll(/[-:]|\.\d+/g, "")}.backup`;
  const path = join(folder, name);
  const bytes = await buffer(createBackup(store, key, at));
  try {
    await writeDurably(path, bytes);
  } finally {
    await rm(`${path}.tmp`, { force: true });
  }
  const older = (await readdir(folder)).filter(
    (other) =>
      other !== name && other.startsWith(prefix) && /^\d{8}T\d{6}Z\.backup$/.test(other.slice(prefix.length)),
  );
  for (const old of older
    .toSorted()
    .toReversed()
    .slice(keep - 1))
    await rm(join(folder, old), { force: true });
}
