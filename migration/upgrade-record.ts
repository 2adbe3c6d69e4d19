import type { StateRecord } from "../state/records.ts";

/** A record that any release stored, as today's code reads it. Returns the same object if nothing differs. */
export function upgradeRecord(record: StateRecord): StateRecord {
  return record;
}
