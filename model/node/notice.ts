import { LAST_WORD_MS, stopGraceMs } from "../job/time-limits.ts";
import type { JobRecord, JobSpec } from "../job/job.ts";
import type { NodeFault, NodeRecord } from "./node.ts";

/**
 * `evict`: the machine is taken away. `reboot`: everything on it ends. `freeze`: it stands still for some seconds.
 * `risk`: it may be taken away soon.
 */
export type NoticeKind = "evict" | "reboot" | "freeze" | "risk";

/** The kind of the `NodeFault` with which a daemon passes on a notice of its cloud. */
export const NOTICE_FAULTS = {
  evict: "eviction",
  reboot: "reboot",
  freeze: "freeze",
  risk: "risk",
} as const satisfies Record<NoticeKind, string>;

/** Between the order to stop and the signal, on a busy mesh. */
const ORDER_MS_MAX = 5_000;

/** When jobs have to leave the machine (Unix ms), and why. */
export interface EvictionDeadline {
  readonly reason: string;
  readonly at: number;
}

/**
 * When jobs have to leave the machine because its cloud is about to end everything there; null if they may stay. An
 * eviction moves them at once, a reboot as late as they can still save their work.
 *
 * @param jobs what runs there
 * @param copyMs the sum of their `copyReserveMs`
 */
export function evictionDeadlineOf(
  { facts }: Pick<NodeRecord, "facts">,
  jobs: readonly Pick<JobSpec, "stopGrace">[],
  now: number,
  copyMs = 0,
): EvictionDeadline | null {
  const saveMs = Math.max(0, ...jobs.map(stopGraceMs)) + copyMs + LAST_WORD_MS + ORDER_MS_MAX;
  const deadlines = (facts?.faults ?? []).flatMap(
    ({ kind, reason, stopsJobs, notice }): EvictionDeadline[] => {
      if (!stopsJobs) return [];
      if (kind === NOTICE_FAULTS.evict) return [{ reason, at: now }];
      return kind === NOTICE_FAULTS.reboot ? [{ reason, at: (notice?.endsAt ?? now) - saveMs }] : [];
    },
  );
  return deadlines.toSorted((a, b) => a.at - b.at)[0] ?? null;
}

/** The part of a notice that is kept for the copy of a job's last save. A copy may take half as long again as the one before. */
export function copyReserveMs({ steps }: Pick<JobRecord, "steps">): number {
  return Math.round(1.5 * (steps?.at(-1)?.copy?.ms ?? 0));
}

/** When the machine's cloud ends everything there (Unix ms); Infinity if nobody knows of that. */
export function endOf({ facts }: Pick<NodeRecord, "facts">): number {
  const ends = (fault: NodeFault): number =>
    fault.kind === NOTICE_FAULTS.evict || fault.kind === NOTICE_FAULTS.reboot
      ? (fault.notice?.endsAt ?? Infinity)
      : Infinity;
  return Math.min(...(facts?.faults ?? []).map(ends));
}
