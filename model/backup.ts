/** The leader writes a backup into a folder at an interval. */
export interface BackupSchedule {
  readonly folder: string;
  readonly everyMs: number;
  /** How many backups stay. */
  readonly keep: number;
  /** It encrypts backups, and cannot open them. */
  readonly key: { readonly salt: string; readonly publicKey: string };
  readonly written?: { readonly at: number; readonly node: string };
  /** Absent if the newest try succeeded. */
  readonly failure?: { readonly at: number; readonly message: string };
}

export interface SetBackupSchedule {
  readonly kind: "setBackupSchedule";
  readonly at: number;
  readonly requestId: string;
  /** Null ends the schedule. */
  readonly schedule: Omit<BackupSchedule, "written" | "failure"> | null;
}

/** The leader has tried to write a scheduled backup. */
export interface NoteBackup {
  readonly kind: "noteBackup";
  readonly at: number;
  readonly node: string;
  /** Identifies the schedule, since each has a key of its own. */
  readonly salt: string;
  readonly failure: string | null;
}

/** 2025-01-01, in Unix seconds. Epochs and attempt numbers then fit their 32 bits on the wire until 2093. */
const ORIGIN_SECONDS = 1_735_689_600;

/**
 * The recovery epoch of a restore at `now` (Unix ms). A backup cannot know the numbers that were given out after it, by
 * its mesh or by earlier restores. Only the clock is ahead of them all, so every counter restarts at the epoch, or at
 * a multiple of it: see `PER_EPOCH`.
 */
export function restoreEpochAt(now: number): number {
  return Math.floor(now / 1_000) - ORIGIN_SECONDS;
}

/**
 * More than a mesh uses in a second, on average between two restores. The rate is 1 for the attempts of one job, and
 * for nodes, users, machines and sets of witnesses.
 */
export const PER_EPOCH = { jobs: 100_000, logEntries: 100_000, terms: 1_000_000 } as const;
