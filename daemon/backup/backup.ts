import { needsMigration } from "../../migration/migrate.ts";
import type { PassphraseKey } from "../../runtime/passphrase-key.ts";
import type { JobSummary } from "../../model/job/job.ts";
import { formatOf } from "../../state/format.ts";
import { recordKey, recordsOf, type StateRecord } from "../../state/records.ts";
import type { Mesh, StateView } from "../../state/state-view.ts";
import { MigratingState } from "../state-store/migrating-state.ts";
import { encodeCommand, type Members, type Store } from "../state-store/store.ts";
import { BackupError, decryptBackup, encryptBackup } from "./backup-file.ts";

/** The first document of a backup. The state's records follow. */
interface Manifest {
  /** Unix ms. */
  readonly takenAt: number;
  readonly members: Members;
}

export interface Backup extends Manifest {
  readonly view: StateView;
  readonly mesh: Mesh;
  /** As the raft log stores them. */
  readonly records: readonly { readonly key: string; readonly value: Uint8Array }[];
}

type Source = Pick<Store, "view" | "members" | "wholeJob">;

/** The bytes of a backup of the state at this call. Records are immutable, so the state may change while they are read. */
export function createBackup(store: Source, key: PassphraseKey, takenAt: number): AsyncGenerator<Buffer> {
  const manifest: Manifest = { takenAt, members: store.members() };
  const records = [...recordsOf(store.view())];
  async function* documents(): AsyncGenerator<Manifest | StateRecord> {
    yield manifest;
    for (const record of records)
      yield record.kind === "job" ? { ...record, job: await withDetails(store, record.job) } : record;
  }
  return encryptBackup(documents(), key, formatOf(store.view()));
}

/** Rejects with a BackupError. */
export async function openBackup(path: string, passphrase: () => Promise<string>): Promise<Backup> {
  const lines = decryptBackup(path, passphrase);
  const manifest = JSON.parse(String((await lines.next()).value)) as Manifest;
  const records = new Map<string, Uint8Array>();
  for await (const line of lines) records.set(recordKey(JSON.parse(line) as StateRecord), Buffer.from(line));
  const state = new MigratingState();
  const restoration = state.restore();
  for (const [key, value] of records) restoration.put(key, value);
  restoration.finish();
  // Before the recovery, so that today's rules decide what waits for the operator and for the nodes.
  if (needsMigration(state.view))
    state.apply({ index: 1, term: 1, data: encodeCommand({ kind: "migrate", at: manifest.takenAt }) });
  for (const { key, value } of state.takeChanges())
    if (value === null) records.delete(key);
    else records.set(key, value);
  const { view } = state;
  if (view.mesh === null) throw new BackupError(`${path} contains no mesh state: take another backup`);
  return {
    ...manifest,
    view,
    mesh: view.mesh,
    records: Array.from(records, ([key, value]) => ({ key, value })),
  };
}

/** A job that was removed meanwhile keeps its summary, because the backup's sums of usage do not count it yet. */
async function withDetails(store: Source, job: JobSummary): Promise<JobSummary> {
  const whole = await store.wholeJob(job);
  return whole !== null && whole.removed === undefined ? whole : job;
}
