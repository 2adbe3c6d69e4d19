import type { PartReport } from "../../../model/job/part-report.ts";
import type { PartStatus } from "../../../proto/gen/gpumesh/v1/PartStatus.ts";
import type { ReportSettled__Output } from "../../../proto/gen/gpumesh/v1/ReportSettled.ts";

/** A report is sent again if the leader has not settled it in this time. */
const RESEND_AFTER_MS = 2_000;

/** A part's report, with the kind that the leader names when it settles it. */
export interface Report {
  readonly kind: PartReport["kind"];
  readonly status: PartStatus;
}

interface Unsettled extends Report {
  /** Null until it has been sent on the open connection. */
  sentMs: number | null;
}

/**
 * The newest report of each attempt that the leader has not settled. A report may get lost with a connection, come
 * while one is being opened, or fail to commit. Holds at most one report for each attempt on this node.
 */
export class Reports {
  readonly #unsettled = new Map<string, Unsettled>();

  add(report: Report): void {
    this.#unsettled.set(keyOf(report.status), { ...report, sentMs: null });
  }

  /** Removes the report, unless a newer one of another kind has replaced it. */
  settle(settled: ReportSettled__Output): void {
    const key = keyOf(settled);
    if (this.#unsettled.get(key)?.kind === settled.kind) this.#unsettled.delete(key);
  }

  /** Marks all reports as sent: a hello has just carried them. */
  carried(nowMs: number): void {
    for (const report of this.#unsettled.values()) report.sentMs = nowMs;
  }

  /** Returns the reports that should be sent now, and marks them as sent. */
  due(nowMs: number): readonly PartStatus[] {
    const due = [...this.#unsettled.values()].filter(
      ({ sentMs }) => sentMs === null || nowMs - sentMs >= RESEND_AFTER_MS,
    );
    for (const report of due) report.sentMs = nowMs;
    return due.map(({ status }) => status);
  }
}

function keyOf({ jobId, attempt }: Pick<PartStatus, "jobId" | "attempt">): string {
  return `${String(jobId)}.${attempt}`;
}
