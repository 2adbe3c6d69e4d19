import { isResumable } from "../protection.ts";
import { wayFromSpot } from "../../model/job/alternatives.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { ownerOf, ownRunMs } from "../../model/queueing/need.ts";
import type { JobClass } from "./job-index.ts";
import { SummaryTree, type Subtree, type TreeRules } from "./summary-tree.ts";

/** Lines of one owner that ask for the same nodes, and differ in how long their jobs run. */
export interface LineGroup {
  readonly request: string;
  /**
   * A made-up job with the least need, the earliest time and the lowest number among the first jobs of the lines. None
   * of them is served before it, or fits where it does not.
   */
  readonly bound: JobRecord;
  /** The same lines, in smaller groups or alone. */
  readonly split: () => readonly QueueBranch[];
}

export type QueueBranch = JobClass | LineGroup;

/** Each line of the queue is in one of the two. */
export interface IndexedQueue {
  readonly index: Pick<OrderIndex, "branches"> | null;
  readonly unindexed: readonly JobClass[];
}

export function allBranches({ index, unindexed }: IndexedQueue): readonly QueueBranch[] {
  return [...(index?.branches() ?? []), ...unindexed];
}

export function isEmpty({ index, unindexed }: IndexedQueue): boolean {
  return unindexed.length === 0 && (index === null || index.branches().length === 0);
}

/** One job for each branch: the bound of a group, or the first job of a line. */
export function representatives(queue: IndexedQueue): readonly JobRecord[] {
  const firsts = allBranches(queue).map((branch) => {
    const [first] = "bound" in branch ? [branch.bound] : branch.jobs();
    return first;
  });
  return firsts.filter((job) => job !== undefined);
}

/** A line as it was when it was indexed. */
interface Entry {
  readonly line: JobClass;
  readonly first: JobRecord;
  /** See `ownRunMs`. */
  readonly runMs: number;
  /** See `groupKey`. */
  readonly group: string;
}

/**
 * The lines of the queue, sorted by run time. The place of a job moves with its user's estimates and share, so no
 * index can hold it. But it never falls as run time and queue time grow. So one bound stands for a whole range of
 * lines, and a cycle opens only the ranges from which it may serve a job.
 */
export class OrderIndex {
  readonly #entries = new Map<JobClass, Entry>();
  /** None is empty. */
  readonly #groups = new Map<string, SummaryTree<Entry, JobRecord>>();
  /** Computed on first use after a change. */
  #branches: readonly QueueBranch[] | null = null;

  /** Call it after each change of the line, also when it has become empty. */
  update(line: JobClass): void {
    const before = this.#entries.get(line);
    if (before !== undefined) this.#edit("delete", before);
    this.#entries.delete(line);
    const [first] = line.jobs();
    if (first === undefined) return;
    const entry = { line, first, runMs: ownRunMs(first), group: groupKey(line, first) };
    this.#entries.set(line, entry);
    this.#edit("add", entry);
  }

  branches(): readonly QueueBranch[] {
    this.#branches ??= [...this.#groups.values()].flatMap((tree) => asBranches(tree, tree.root));
    return this.#branches;
  }

  #edit(action: "add" | "delete", entry: Entry): void {
    this.#branches = null;
    const tree = this.#groups.getOrInsertComputed(entry.group, () => new SummaryTree(BOUNDS));
    tree[action](entry);
    if (tree.root === null) this.#groups.delete(entry.group);
  }
}

/** Lines share a group only if the scheduler treats them by the same rules. */
function groupKey(line: JobClass, first: JobRecord): string {
  const { spec } = first;
  const rules = [
    spec.maxRunSeconds === undefined,
    spec.deadline === undefined,
    wayFromSpot(spec) === null,
    isResumable(first),
  ];
  return `${rules.join()} ${ownerOf(first)} ${line.request}`;
}

function asBranches(
  tree: SummaryTree<Entry, JobRecord>,
  subtree: Subtree<Entry, JobRecord> | null,
): readonly QueueBranch[] {
  if (subtree === null) return [];
  const { left, item, right } = subtree;
  if (left === null && right === null) return [item.line];
  const split = (): QueueBranch[] => [...asBranches(tree, left), item.line, ...asBranches(tree, right)];
  return [{ request: item.line.request, bound: tree.summary(subtree), split }];
}

const BOUNDS: TreeRules<Entry, JobRecord> = {
  compare: (a, b) => a.runMs - b.runMs || a.first.id - b.first.id,
  summarize: ({ first }) => first,
  join: (smaller, larger) => ({
    ...smaller,
    id: smaller.id < larger.id ? smaller.id : larger.id,
    queuedFrom: Math.min(smaller.queuedFrom, larger.queuedFrom),
  }),
};
