/** How a simulated job saves its work. Durations are in ms. */
export interface Saving {
  /** How often it saves by itself; Infinity for never. */
  readonly checkpointEveryMs: number;
  /** How long its save on notice takes; absent if it leaves as quickly as any job. */
  readonly saveMs?: number;
}

/** How long a job takes to leave its nodes. */
export const LEAVE_MS = 10_000;

/** The effect of a preemption on an attempt. Durations are in ms. */
export interface Stop {
  /** The work that the next attempt can skip. */
  readonly keptMs: number;
  readonly leaveMs: number;
  readonly savesNow: boolean;
}

/** Preempts an attempt that has worked for `workedMs`. */
export function stopAfter(workedMs: number, saving: Saving, savesOnNotice: boolean): Stop {
  if (savesOnNotice && workedMs > 0)
    return { keptMs: workedMs, leaveMs: saving.saveMs ?? LEAVE_MS, savesNow: true };
  return { keptMs: savedOnTimer(workedMs, saving), leaveMs: LEAVE_MS, savesNow: false };
}

/** How much of the work (ms) the newest periodic checkpoint holds. */
export function savedOnTimer(workedMs: number, { checkpointEveryMs }: Saving): number {
  return workedMs - (workedMs % checkpointEveryMs);
}
