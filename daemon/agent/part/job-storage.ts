import type { Code, Items } from "../../../model/job/job.ts";
import type { JobWarningKind } from "../../../model/job/job-warning.ts";
import type { MadeResults } from "../../artifacts/results/made-results.ts";
import type { Upload } from "../../../model/job/upload-list.ts";
import type { AssignedEntry } from "../ledger.ts";
import type { Readiness } from "./hooks/hook.ts";
import type { VolumeMounts } from "./hooks/volumes.ts";
import type { JobInput } from "../../../model/job/inputs.ts";
import type { NamedMark } from "./checkpoint-watch.ts";
import type { CheckpointFolder } from "./checkpoint-folder.ts";

interface Wanted {
  /** The nodes that need it at the same time. */
  readonly gang: readonly string[];
  /** Called with the number of bytes that have come since the last call. */
  readonly onBytes: (bytes: number) => void;
}

export interface WantedCode extends Wanted {
  readonly code: Code;
  /** Where it goes. */
  readonly folder: string;
  readonly user: string | undefined;
}

export interface WantedInput
  extends Pick<WantedCode, "folder" | "user" | "onBytes">, Pick<WantedCopy, "part"> {
  /** Each is laid over those before it. */
  readonly inputs: readonly JobInput[];
  /** Whether the path (latin1) may be missing from the job's code because it is sent as data. */
  readonly isSentApart: (path: string) => boolean;
  /** For a map's task: its files, which are uploads too. The code lacks them, and those of the other tasks. */
  readonly items?: ReadonlyMap<string, Upload> | undefined;
  /** Gets, for the path (latin1) of each file that arrives, the job from which a user can download it. */
  readonly writers?: Map<string, number> | undefined;
  /** The job that takes them. */
  readonly reader: number;
  /** Called if another task or the user has replaced a file. */
  readonly warn: (text: string, kind?: JobWarningKind) => Promise<void>;
}

export interface Batch extends Pick<WantedCode, "onBytes"> {
  readonly items: Items;
  readonly index: number;
}

export interface WantedBatch extends Batch, Pick<WantedCode, "folder" | "user"> {
  /** The file that gets the list of its items. */
  readonly list: string;
}

export interface WantedData extends Wanted {
  readonly name: string;
  readonly content: Code;
  /** For an environment: the user who must have uploaded it. It is unpacked in the folder `private` of the data sets. */
  readonly owner?: string;
  /** For a data set: it is unpacked in that folder too. */
  readonly isPrivate?: boolean;
  /** No job needs it yet. */
  readonly isPrefetch?: boolean;
}

export interface WantedCopy {
  /** Its owner, as in `12.1`. */
  readonly part: string;
  /** For messages, such as `its code`. */
  readonly what: string;
  readonly bytes: number;
}

/** What the mesh keeps for jobs and what their nodes mount, as a part uses it. */
export interface JobStorage {
  /** Puts a copy of the job's uploaded code on this node. Safe to repeat. */
  readonly bringCode: (wanted: WantedCode, signal: AbortSignal) => Promise<Readiness>;
  /** A file of that code as it was uploaded. The code must be a tree. */
  readonly readUpload: (code: Code, path: string) => AsyncIterable<Buffer>;
  /** Lays the results of other jobs over that copy. Safe to repeat. */
  readonly bringInput: (wanted: WantedInput, signal: AbortSignal) => Promise<Readiness>;
  /** Lays the files of a map's batch over that copy, and writes its list. Safe to repeat. */
  readonly bringBatch: (wanted: WantedBatch, signal: AbortSignal) => Promise<Readiness>;
  /** Adds the files of a map's batch to `files`, by their paths in latin1. */
  readonly listBatch: (wanted: Batch, files: Map<string, Upload>, signal: AbortSignal) => Promise<Readiness>;
  /** Those of the paths that are none of the map's items, but in a folder that has some. */
  readonly findFurtherItems: (
    wanted: Batch,
    paths: readonly string[],
    signal: AbortSignal,
  ) => Promise<readonly string[] | Readiness>;
  /** Puts a data set on this node, for all jobs that read it. Safe to repeat. */
  readonly bringData: (wanted: WantedData, signal: AbortSignal) => Promise<Readiness>;
  /** The bytes that a job's copy of the folder takes. Reflinks take none. */
  readonly measureCopy: (source: string) => Promise<number>;
  /** Runs `copy` with its disk space reserved, or refuses the part for lack of space. */
  readonly withSpace: (
    wanted: WantedCopy,
    copy: () => Promise<Readiness>,
    signal: AbortSignal,
  ) => Promise<Readiness>;
  /** How much a new part could copy now; undefined if the disk cannot be read. */
  readonly freeBytes: () => number | undefined;
  readonly volumes: VolumeMounts;
  /** Begins to give results their manifest. Nothing waits for that. Safe to repeat. */
  readonly hashResults: (made: Pick<MadeResults, "job" | "attempt" | "folders" | "user">) => void;
  /** Copies results to other nodes. Safe to repeat. Returns why that cannot be done, or null. */
  readonly keepResults: (made: MadeResults) => Promise<string | null>;
  readonly checkpoints: JobCheckpoints;
  readonly folders: ServedFolders;
  readonly folderReports: FolderReports;
  /** As `warnJob`. */
  warn(entry: AssignedEntry, kind: JobWarningKind, text: string): Promise<void>;
}

/** The working directories that this node serves to the other nodes of their gangs. A part is named as in `12.1`. */
export interface ServedFolders {
  /** The processes that write there for the other nodes. */
  pids(part: string): readonly number[];
  /** Lets their requests wait for this time, as `Executor.freeze` does with ranks. */
  hold(part: string, forMs: number): Promise<void>;
  /** Waits until they have unmounted the folder or are gone, and then ends those processes. */
  finish(part: string, waitMsMax: number): Promise<void>;
}

/** The warnings about those directories. */
export interface FolderReports {
  /** Sends the leader those that it lacks, until it answers. Returns the read error that fails the attempt, or null. */
  report(part: string): Promise<string | null>;
  forget(part: string): Promise<void>;
}

/** An attempt's checkpoint directory, by the daemon's paths. */
export interface CheckpointLocation extends CheckpointFolder {
  readonly entry: AssignedEntry;
  /** The file that the job touches when it has saved. */
  readonly mark: string;
  readonly user: string | undefined;
  readonly attemptDir: string;
  /** For how long the ranks have not been paused; 0 while they are. */
  readonly runningMs: () => number;
  /** As those of `Executor`. */
  readonly pids: () => readonly number[];
  readonly freeze: (forMs: number) => Promise<void>;
}

export interface RestoreProgress {
  readonly signal: AbortSignal;
  readonly onBytes: (bytes: number) => void;
}

/** Each call is safe to repeat, also by the next daemon. */
export interface JobCheckpoints {
  /** Creates the directory, with the checkpoint from which the attempt resumes. The password is that of its `resumeBucket`. */
  restore(place: CheckpointLocation, progress: RestoreProgress, password?: string): Promise<Readiness>;
  /** The copy is set up. Lays the checkpoint's files beside the directory over it. All further changes to it are the job's. */
  restoreBeside(place: CheckpointLocation, signal: AbortSignal): Promise<Readiness>;
  /** The named file of the save from which the attempt resumes, relative to the directory; null for none. */
  findMarkedFile(
    entry: AssignedEntry,
    directory: Pick<CheckpointLocation, "folder" | "user">,
    signal: AbortSignal,
  ): Promise<string | null>;
  /** An earlier daemon has left the attempt. Its gang waits for the last snapshot until `finish`. */
  adopt(place: CheckpointLocation): void;
  /** Replicates what the attempt saves, until `finish`. Named marks on shared storage go to `onMark`. */
  watch(place: CheckpointLocation, onMark?: (mark: NamedMark) => void): void;
  /** The progress of a large save of the attempt, such as `12.1`, on its way off this node; null for none. */
  activity(attempt: string): string | null;
  /** Waits for up to a second, so that a save that has just ended is not taken for one that SIGTERM cuts off. */
  settle(entry: AssignedEntry): Promise<void>;
  /** To be awaited before the ranks get SIGTERM. */
  stopping(entry: AssignedEntry): Promise<void>;
  /**
   * Nothing of the attempt runs here any more. Resolves once its last save is replicated, or cannot be.
   *
   * @param onStored may be called before, once that save needs no further space on the gang's disks
   */
  finish(place: CheckpointLocation, onStored?: () => void): Promise<void>;
}
