import { deleteCovered, type Coverage } from "../../artifacts/results/coverage.ts";
import type { User } from "../../executor/run-as.ts";
import { StoredTree } from "../../artifacts/trees/block-store.ts";
import { actAs } from "../../artifacts/trees/rights.ts";
import type { CallContext } from "../../workers/worker-calls.ts";
import { isBeside } from "../beside/beside-paths.ts";
import { DownloadedCheckpoint, type Download } from "../restoring/bucket-import.ts";
import {
  CheckpointDirectory,
  type DirectoryOptions,
  type PinRequest,
  type Ranks,
  type StoreRequest,
} from "./checkpoint-directory.ts";
import { compareNodes, type Comparison } from "../gang/compare-nodes.ts";
import { levelNodes } from "./marks.ts";
import { RESTORED, type NodeEntry } from "../gang/merge.ts";
import type { Restore } from "../restoring/restore-directory.ts";
import { SoleNode } from "../gang/sole-node.ts";
import { splitIntoParts, type Split } from "../gang/split-parts.ts";

/** Each call names the directory, so that a worker that replaces a dead one needs no other call first. */
export interface WorkerDirectory extends DirectoryOptions {
  /** Null for the daemon's own. */
  readonly user: User | null;
}

interface Writers {
  readonly pids: readonly number[];
}

interface Merge {
  readonly store: string;
  /** The tree that has the manifests of the nodes, and gets the merged one. */
  readonly name: string;
  /** The snapshot of each node. */
  readonly ids: readonly string[];
  /** Set if they were taken at marks. */
  readonly marks: { readonly isSaving: boolean } | null;
  /** For a partial copy. */
  readonly omitsBeside: boolean;
}

/** `isUneven`: it lacks a save that only some nodes have finished. */
export type MergedTree = Comparison & Split & { readonly isUneven?: boolean };

const soleNode = new SoleNode();
let opened: CheckpointDirectory | null = null;

/** The calls of the process that looks after one attempt's checkpoint directory, as the job's user. */
export const calls = {
  ping: (): void => undefined,

  layOut: (input: WorkerDirectory & { readonly from: Restore }) => open(input).layOut(input.from),

  prepare: (input: WorkerDirectory & { readonly from: Restore | "present" | null }) =>
    open(input).prepare(input.from),

  restoreBeside: (input: WorkerDirectory) => open(input).restoreBeside(),

  isPrepared: (input: WorkerDirectory) => open(input).isPrepared,

  listWanted: (input: WorkerDirectory & Download): void => {
    open(input);
    new DownloadedCheckpoint(input, input.restoredFor ?? input.node).listWanted();
  },

  import: (input: WorkerDirectory & Download): void => {
    const directory = open(input);
    directory.prepare(new DownloadedCheckpoint(input, input.restoredFor ?? input.node));
  },

  observe: (input: WorkerDirectory & Ranks & { readonly isFresh: boolean }) =>
    open(input).observe(input.isFresh, input),

  findLastWrites: (
    input: WorkerDirectory & {
      readonly except: "known logs" | "all logs";
      readonly openAtNotice: readonly string[];
      readonly noticeAt: number | undefined;
    },
  ) => open(input).findLastWrites(input.except, input.openAtNotice, input.noticeAt),

  pin: (input: WorkerDirectory & PinRequest & Writers) => open(input).pin(input, input.pids),

  unpin: (input: WorkerDirectory) => open(input).unpin(),

  capture: (input: WorkerDirectory & StoreRequest & Writers, { onBytes }: CallContext) =>
    open(input).capture(input, input.pids, onBytes),

  prune: (input: WorkerDirectory & { readonly generation: number; readonly folders: readonly string[] }) =>
    open(input).prune(input.generation, input.folders),

  covered: (input: WorkerDirectory) => open(input).covered(),

  /** Needs a process of its own. Returns the bytes that it has freed. */
  deleteStored: (input: {
    readonly coverage: Coverage;
    readonly generation: number;
    readonly user: User | null;
  }) => {
    if (input.user !== null) actAs(input.user);
    return deleteCovered(input.coverage, Math.max(RESTORED, input.generation));
  },

  /** Null if the nodes are at different saves. */
  merge: ({ store, name, ids, marks, omitsBeside }: Merge): MergedTree | null => {
    const tree = new StoredTree(store, name);
    const sections = ids.length === 1 && !omitsBeside ? opened?.findSections(ids[0] ?? "") : undefined;
    if (sections !== undefined) return soleNode.convert(tree, sections);
    const nodes = ids.map((id) => Array.from(tree.entries<NodeEntry>(id), withoutSignature));
    const level = marks === null ? nodes : levelNodes(nodes, marks.isSaving);
    if (level === null) return null;
    const split = splitIntoParts(
      tree,
      omitsBeside ? level.map((entries) => entries.filter(({ path }) => !isBeside(path))) : level,
    );
    const isUneven = level.some((entries, node) => entries.length !== nodes[node]?.length);
    return split && { ...split, ...compareNodes(level), isUneven };
  },
};

/** In place, to free its memory. */
function withoutSignature(entry: NodeEntry): NodeEntry {
  return entry.kind === "deleted" ? entry : Object.assign(entry, { signature: "" });
}

function open(directory: WorkerDirectory): CheckpointDirectory {
  if (opened === null && directory.user !== null) actAs(directory.user);
  return (opened ??= new CheckpointDirectory(directory));
}
