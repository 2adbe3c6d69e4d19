import type { ReservedPart } from "./job.ts";
import type { JobAttempt } from "./preemption.ts";

/** Stops a running attempt as fair preemption would, and reserves its GPUs for the next one. */
export interface TestResume extends JobAttempt {
  readonly kind: "testResume";
  readonly at: number;
  readonly requestId: string;
  readonly by: string;
}

/** A job's newest resume test. resume-tests.proto describes the evidence. */
export interface ResumeTest {
  /** The attempt that was stopped, and when (Unix ms). */
  readonly attempt: number;
  readonly at: number;
  /** The job's own GPUs and slots. */
  readonly destination: readonly ReservedPart[];
  /** As in `LastPreemption`; 0 until the attempt has ended. */
  readonly lostMs: number;
  readonly stop?: ResumeTestStop;
  /** The name of the snapshot that stays available to `--resume-from`. */
  readonly kept?: string;
  readonly reading?: "read" | "unread" | "ignored" | "unseen";
}

export interface ResumeTestStop {
  readonly ending: "exit" | "sigterm" | "sigkill" | "unknown" | "lost";
  readonly savedOnNotice: boolean;
  readonly saveMs: number;
  readonly savedAtMs: number;
  readonly declared: boolean;
  readonly savedBytes?: number;
}
