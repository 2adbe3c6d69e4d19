export interface WrittenFolder {
  /** As the paths of its files begin for users, such as `outputs/MODEL`. */
  readonly name: string;
  readonly path: string;
  /** Only what has changed since this file was made is the job's own; absent for all. */
  readonly newerThan?: string;
  /** Paths below it that are left out. */
  readonly except?: readonly string[];
}

/** What one node's part of an attempt has written. */
export interface MadeResults {
  readonly job: number;
  readonly attempt: number;
  /** On how many nodes it should be, this one among them. */
  readonly keep: number;
  /** The leader chooses those nodes, and each tells it of its copy. Format 5. */
  readonly isRecorded?: boolean;
  readonly coverageJson?: string;
  readonly folders: readonly WrittenFolder[];
  readonly onRetry: (why: string) => void;
  readonly user: string | undefined;
  readonly onBytes: (bytes: number) => void;
}
