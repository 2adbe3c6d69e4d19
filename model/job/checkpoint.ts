import { z } from "zod";
import { count, GANG_NODES_MAX, name, text, time } from "../schema-words.ts";
import type { Code } from "./job.ts";
import type { EndedDetails } from "./job-change.ts";

/** Which nodes of a gang save a part of each step. */
export const CHECKPOINT_SAVERS = ["everyNode", "firstNode"] as const;

/** How a job says what it saves. */
export interface Checkpoint {
  /** The folder with one entry for each step. */
  readonly path: string;
  readonly savedBy: (typeof CHECKPOINT_SAVERS)[number];
}

/**
 * `minor`: it has no mark, and only logs or a few small files from the attempt's start are new in it. `forced`:
 * it was not taken after a finished save.
 */
export const SNAPSHOT_KINDS = ["quiet", "marked", "minor", "forced"] as const;

/** `mark`: by either kind of mark. `exit`: by the savers' exit, or a quiet directory, after a promised save. `success`: by that of the job. */
const DECLARATIONS = ["mark", "exit", "success"] as const;

/** `active`: the job has itself marked a save, or its job file says that it will. `lapsed`: two saves in a row have had no mark, or no snapshot of it. */
const MARKINGS = ["active", "lapsed"] as const;
export type Marking = (typeof MARKINGS)[number];

/** A program's settings and logs alone are smaller. */
export const NO_SAVE_BYTES_MAX = 1e6;

/** The record of a checkpoint on shared storage names at most so many files. */
export const LISTED_FILES_MAX = 64;

/** The record of a checkpoint has the names of a save only if there are no more. */
export const SAVE_NAMES_MAX = 64;

/** A path of a job's saves without its numbers, and how many such entries and bytes the last save has. */
export const saveName = z.tuple([text, count, count]).readonly();
export type SaveName = z.infer<typeof saveName>;

export const OWN_PATHS_MAX = 5;

const gangWrites = z.object({
  /** How many nodes have written files other than logs. */
  writers: count,
  /** One node has renamed a folder, and another's files are still under the old name. */
  split: z.object({ from: text, to: text }).exactOptional(),
  /** A save that one node has deleted, and others still have. */
  leftover: text.exactOptional(),
});
export type GangWrites = Readonly<z.infer<typeof gangWrites>>;

/** A checkpoint that is complete and replicated. */
export interface CheckpointRecord {
  /** Unique within the job. */
  readonly name: string;
  /** When it was taken (Unix ms). */
  readonly at: number;
  /** The attempt that has saved it; 0 for one of the job that this one resumes. */
  readonly attempt: number;
  /**
   * With `snapshot`: one tree of the whole directory; or a tree with only its manifest, and then a tree with
   * the files of each node that has saved any. Without it: a tar file for each node that saves, in the order of the gang.
   * Empty for a shared directory, which is not copied.
   */
  readonly parts: readonly Code[];
  /** The partial copy: the same without the files beside the directory, if no other node had space for those. It counts as no copy of `parts`. */
  readonly directoryParts?: readonly Code[];
  /** It is the partial copy of the job that this one resumes. Only the state sets it. */
  readonly isPartial?: true;
  readonly snapshot?: { readonly generation: number; readonly kind: (typeof SNAPSHOT_KINDS)[number] };
  /**
   * The time (Unix ms) of its mark, or of its save at SIGTERM. Read it with `declaredTime`. A later snapshot in which no other save
   * is begun holds the same save, and has the same time.
   */
  readonly declaredAt?: number;
  /** The job saved it after the order to stop. The clocks of node and leader may differ, so no time can say that. */
  readonly onNotice?: true;
  /** Comes with `declaredAt`. */
  readonly declaredBy?: (typeof DECLARATIONS)[number];
  /** The place of its declared save among those of the job, from 1. Only the state sets it. */
  readonly saveNumber?: number;
  /** The file of its named mark, relative to the directory. */
  readonly markPath?: string;
  /** The state of the job's marks when it was taken; absent for a job that has never marked. */
  readonly marking?: Marking;
  /** For a declared one whose nodes are all at the same save. */
  readonly saveNames?: readonly SaveName[];
  /** For one that is passed over: the entry that has begun the next save. */
  readonly begunPath?: string;
  /** It has weights that the attempt has written since its last declared save, or any files if it has a `begunPath`. */
  readonly hasNewWeights?: true;
  /** So far the job has changed only files beside its checkpoint directory, so it has nothing to resume from. */
  readonly isOnlyBeside?: true;
  /** The job has `restartsFresh`, and has neither written a file in its checkpoint directory nor marked a save. */
  readonly isPreparation?: true;
  /** On shared storage, once the attempt has ended. The paths and sizes of the newest weights. */
  readonly files?: readonly (readonly [path: string, bytes: number])[];
  /** A file in it, not named as a log, to which the job has appended after the mark. */
  readonly grown?: string;
  /** The same for a later snapshot that holds the marked save. Only a restart from it causes a warning. */
  readonly grownLater?: string;
  /** The oldest few of the topmost entries that the job has written in its copy. A restart may fail because they exist. */
  readonly ownPaths?: readonly string[];
  /** The size of the files that may be a save: without uploaded files and the logs of known tools. */
  readonly savedBytes?: number;
  /** The size of the files that the job has written, also beside the directory, without logs and settings. */
  readonly resultBytes?: number;
  /** The size of one save, if older saves make the checkpoint much larger. */
  readonly oneSaveBytes?: number;
  /** Of the newest large save: the most that one node had saved, and the time until all was replicated. */
  readonly copy?: { readonly bytes: number; readonly ms: number };
  /** For a forced snapshot: the time (Unix ms) of the first one since the job's last finished save. */
  readonly forcedSince?: number;
  /** For nodes with separate directories. */
  readonly gang?: GangWrites;
  /**
   * `resumed`: an attempt has gone on from it. `suspect`: one has failed on it. `skipped`: two have, so the job uses an older one.
   * `cleared`: it has failed on that too. `noSave`: there is no older one, so the job goes without its resume arguments.
   */
  readonly verdict?: "resumed" | "suspect" | "skipped" | "cleared" | "noSave";
  /** The attempts that have restored it and not used it. It is kept, so that the user can go back to it. */
  readonly unusedBy?: readonly number[];
}

/** A job keeps its saves from this `saveNumber` on, until that time (Unix ms). */
export interface SaveHold {
  readonly from: number;
  readonly until: number;
}

/** With `damaged`, no holder has all of the checkpoint from which the attempt should resume. */
export type CheckpointChange =
  | { readonly kind: "problem" | "damaged"; readonly attempt: number; readonly problem: string }
  | { readonly kind: "replicated"; readonly id: string; readonly nodes: readonly string[] }
  /** The attempt has not read the checkpoint that was restored for it. */
  | { readonly kind: "unread"; readonly attempt: number }
  /** Whether the attempt has yet to read that checkpoint. Both are false if its nodes cannot tell. */
  | {
      readonly kind: "reading";
      readonly attempt: number;
      readonly awaitsRead: boolean;
      readonly hasRead: boolean;
    }
  /** The stop at this mark (Unix ms) is called off, because the next save may have begun. */
  | { readonly kind: "passed"; readonly attempt: number; readonly markedAt: number; readonly why: string }
  | ({ readonly kind: "hold" } & SaveHold)
  /** A node has a checkpoint that the state lacks after a restore or a recovery. */
  | { readonly kind: "adopted"; readonly step: CheckpointRecord; readonly ended?: EndedDetails };

const storedParts = z
  .array(
    z.object({
      id: z.string().regex(/^[0-9a-f]{64}$/),
      bytes: count,
      nodes: z.array(name).min(1).max(16),
    }),
  )
  .max(GANG_NODES_MAX + 1);

/** As a daemon reports it, and as an attempt's order has it. */
export const checkpointRecord: z.ZodType<CheckpointRecord> = z.object({
  name,
  at: time,
  attempt: count,
  parts: storedParts,
  directoryParts: storedParts.exactOptional(),
  snapshot: z.object({ generation: count, kind: z.enum(SNAPSHOT_KINDS) }).exactOptional(),
  declaredAt: time.exactOptional(),
  onNotice: z.literal(true).exactOptional(),
  declaredBy: z.enum(DECLARATIONS).exactOptional(),
  markPath: text.exactOptional(),
  marking: z.enum(MARKINGS).exactOptional(),
  saveNames: z.array(saveName).max(SAVE_NAMES_MAX).exactOptional(),
  begunPath: text.exactOptional(),
  hasNewWeights: z.literal(true).exactOptional(),
  isOnlyBeside: z.literal(true).exactOptional(),
  isPreparation: z.literal(true).exactOptional(),
  files: z
    .array(z.tuple([text, count]))
    .max(LISTED_FILES_MAX)
    .exactOptional(),
  grown: text.exactOptional(),
  grownLater: text.exactOptional(),
  ownPaths: z.array(text).max(OWN_PATHS_MAX).exactOptional(),
  savedBytes: count.exactOptional(),
  resultBytes: count.exactOptional(),
  oneSaveBytes: count.exactOptional(),
  copy: z.object({ bytes: count, ms: count }).exactOptional(),
  gang: gangWrites.exactOptional(),
});

/** Each holder of a checkpoint keeps this beside it, for a mesh that has lost its state. */
export const checkpointLabel = z.object({ job: z.int().min(1), step: checkpointRecord });
export type CheckpointLabel = z.infer<typeof checkpointLabel>;

/** All that nodes store for the checkpoint. */
export function listStoredParts({ parts, directoryParts = [] }: CheckpointRecord): readonly Code[] {
  return [...parts, ...directoryParts];
}

/** A named mark gives a `quiet` snapshot with `declaredAt`. */
export function isMarked({ snapshot, declaredAt, declaredBy, onNotice }: CheckpointRecord): boolean {
  if (declaredBy !== undefined) return declaredBy === "mark";
  return snapshot?.kind === "marked" || (declaredAt !== undefined && onNotice !== true);
}

/** How many nodes of the gang save a part of each step. */
export function savingNodes({ savedBy }: Checkpoint, nodeCount: number): number {
  return savedBy === "firstNode" ? 1 : nodeCount;
}

/** Begins the activity of a node that sends a large save. */
export const REPLICATING = "is replicating the checkpoint";

/** From this size on, a node's save is sent while it is stored, and its time is noted. */
export const LARGE_SAVE_BYTES = 16e6;
