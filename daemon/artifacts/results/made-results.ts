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
  readonly coverageJson?: string;
  /** Both as in CopyResultsRequest. */
  readonly unchecked?: boolean;
  readonly skipsUnreadable?: boolean;
  readonly folders: readonly WrittenFolder[];
  readonly onRetry: (why: string) => void;
  readonly user: string | undefined;
  readonly onBytes: (bytes: number) => void;
}

/** One part's results on this node. */
export interface Results extends Pick<MadeResults, "folders" | "user" | "unchecked"> {
  /** The path of their manifest, which may be absent. */
  readonly manifest: string;
  /** Copies are below a folder that only the daemon can enter, so it lists them itself. */
  readonly isCopy?: boolean;
  /** As in ReadJobFileRequest. */
  readonly writtenOnly?: boolean;
}

/** The results are damaged, or the job's user cannot read them, so another try with this node would fail too. */
export class UnreadableResults extends Error {
  override readonly name = "UnreadableResults";
}

/** Whether a listed file or folder is among those that the node fills for every job. They have no digests. */
export function isLog(path: string): boolean {
  const [folder] = path.split("/", 1);
  return folder === "logs" || folder === "usage";
}

/** As `describeDenial` and the kernel refuse a file. */
export const DENIED = /^(?:EACCES: )?permission denied/i;

/** Why one of a job's results cannot be delivered. */
export function describeDenial(kind: "file" | "folder" | "file or folder"): string {
  return `Permission denied: the job's user cannot read this ${kind}`;
}

export function describeUpload(job: number, path: string): string {
  return `job ${job} has not written ${path}: only its user and operators get uploaded files`;
}

/** No bytes have this digest. A copy has it in its manifest for a result that it was denied. */
export const UNKNOWN_DIGEST = "0".repeat(64);
