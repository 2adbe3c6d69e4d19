import { join } from "node:path";
import { LevelLog } from "../../daemon/raft/log/level-log.ts";
import type { RecoveredLog } from "../../daemon/raft/log/raft-log.ts";
import { PROPOSAL_ID_BYTES } from "../../daemon/raft/proposals.ts";
import { MigratingState } from "../../daemon/state-store/migrating-state.ts";
import type { TestDaemon } from "../harness/test-daemon.ts";

type Records = Record<string, unknown>;

/** The stored records of each stopped voter, at the newest index that one of them has applied. */
export async function readRecordsAtOneIndex(voters: readonly TestDaemon[]): Promise<readonly Records[]> {
  const logs = await Promise.all(voters.map(open));
  const last = Math.max(...logs.map(({ recovered }) => recovered.applied.index));
  const { entries } = logs.find(({ recovered }) => recovered.applied.index === last)?.recovered ?? {
    entries: [],
  };
  return logs.map(({ recovered, state, records }) => {
    for (const { index, term, type, data } of entries)
      if (index > recovered.applied.index && index <= last && type === "EntryNormal" && data.length > 0)
        state.apply({ index, term, data: data.subarray(PROPOSAL_ID_BYTES) });
    for (const { key, value } of state.takeChanges())
      if (value === null) records.delete(key);
      else records.set(key, value);
    return Object.fromEntries(
      records.entries().map(([key, value]) => [key, JSON.parse(Buffer.from(value).toString())]),
    );
  });
}

async function open({ folder }: TestDaemon): Promise<{
  recovered: RecoveredLog;
  state: MigratingState;
  records: Map<string, Uint8Array>;
}> {
  const [state, records] = [new MigratingState(), new Map<string, Uint8Array>()];
  const log = await LevelLog.open(join(folder, "raft"), {
    onFatal: () => undefined,
    onRecord: (key, value) => records.set(key, value),
  });
  await log.close();
  const restoration = state.restore();
  for (const [key, value] of records) restoration.put(key, value);
  restoration.finish();
  return { recovered: log.recovered, state, records };
}
