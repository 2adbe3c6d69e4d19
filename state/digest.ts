import { recordsOf } from "./records.ts";
import type { StateView } from "./state-view.ts";

/**
 * The whole state as canonical JSON: with sorted keys, and the records in a fixed order. It is equal on all replicas
 * at the same raft index, whether they got there by the log or by a snapshot.
 */
export function canonicalState(view: StateView): string {
  return canonicalJson({ version: view.version, records: [...recordsOf(view)] });
}

/** With sorted keys. */
export function canonicalJson(value: unknown): string {
  return JSON.stringify(value, (_key, inner: unknown) =>
    typeof inner === "object" && inner !== null && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : inner,
  );
}
