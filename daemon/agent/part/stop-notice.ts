import { declaresSaveOnNotice } from "../../../model/job/saves-on-notice.ts";
import type { AssignedEntry, StopNotice } from "../ledger.ts";
import { listWritable } from "./writable-files.ts";

/**
 * The notice of an attempt whose grace period begins, or whose savers are about to get SIGTERM. The first call for each counts, also
 * that of an earlier daemon. Undefined for a job without a checkpoint directory.
 */
export function noteStop(
  { kind, spec, notice }: Pick<AssignedEntry, "kind" | "spec" | "notice">,
  moment: "onPreempt" | "SIGTERM" | "SIGTERM during onPreempt",
  pids: () => readonly number[],
): StopNotice | undefined {
  if (kind !== "started" || spec.checkpoint === undefined) return undefined;
  if (notice !== undefined && (moment === "onPreempt" || notice.sigtermAt !== undefined)) return notice;
  if (notice !== undefined && spec.onPreempt === undefined) return { ...notice, sigtermAt: notice.at };
  const now = Date.now();
  const open =
    declaresSaveOnNotice(spec) || spec.checkpointMark !== undefined ? pids().flatMap(listWritable) : [];
  return {
    at: notice?.at ?? now,
    ...(moment !== "onPreempt" && { sigtermAt: now }),
    ...(moment === "SIGTERM during onPreempt" && { isEarly: true }),
    open: [...new Set([...(notice?.open ?? []), ...open.map(({ name }) => name)])],
  };
}
