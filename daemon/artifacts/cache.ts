/** How long a node keeps an upload that no job needs, for the next job. */
export const CACHE_MS = 7 * 24 * 3_600_000;

/** Files on this node that go when nothing needs them, by their ids. */
export interface Cache {
  /** As in `StoredFiles`; null if they are no artifacts, so that the leader is not asked. */
  readonly kind: "content" | "unpacked" | null;
  /** Unneeded ones stay for so long after their last use, while the disk has space. */
  readonly unusedMsMax: number;
  /** The last use of each (Unix ms), without those in use now. */
  lastUses(): Promise<ReadonlyMap<string, number>>;
  /** How long after its last use it may still be waiting for the command that names it. */
  graceMs?(id: string): Promise<number> | number;
  deleteStored(ids: readonly string[]): Promise<void>;
}

/** The parts of a submission are uploaded in turn, and the job names them only after the last. */
export const UPLOAD_GRACE_MS = 24 * 3_600_000;
