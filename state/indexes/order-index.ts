import { isResumable } from "../protection.ts";
import { wayFromSpot } from "../../model/job/alternatives.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { kindOf, needOf, ownerOf, workOf } from "../../model/queueing/need.ts";
import type { DurationIndex } from "./duration-index.ts";
import type { JobClass } from "./job-index.ts";
import { SummaryTree, type Subtree, type TreeRules } from "./summary-tree.ts";

/** Lines of one owner that ask for the same nodes, and differ in how long their jobs run. */
export interface LineGroup {
  readonly request: string;
  /**
   * A made-up job with the least need, the earliest times and the lowest number among the first jobs of the lines. None
   * of them is served before it, or fits where it does not.
   */
  readonly bound: JobRecord;
  /** The same lines, in smaller groups or alone. */
  readonly split: () => readonly QueueBranch[];
}

export type QueueBranch = JobClass | LineGroup;

/** Each line of the queue is in one of the two. */
export interface IndexedQueue {
  readonly index: Pick<OrderIndex, "branches" | "needs" | "newestUnknown"> | null;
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

/** The needs of some lines. Work is in GPU-ms. */
export interface Needs {
  readonly leastWork: number;
  readonly mostWork: number;
  /** How many different amounts of work there are. */
  readonly distinct: number;
  /** Since when (Unix ms) the newest job is queued. */
  readonly newest: number;
}

/** A line as it was when it was indexed. */
interface Entry {
  readonly line: JobClass;
  readonly first: JobRecord;
  /** GPU-ms, or `UNKNOWN`. */
  readonly work: number;
  readonly newest: number;
  /** See `groupKey`. */
  readonly group: string;
}

const UNKNOWN = -1;

/**
 * The lines of the queue, sorted by need. The place of a job in the queue moves with the clock and with every smaller
 * job of its owner, so no index can hold it. But it never falls as need and queue time grow. So one bound stands for a
 * whole range of lines, and a cycle opens only the ranges from which it may serve a job.
 */
export class OrderIndex {
  readonly #durations: Pick<DurationIndex, "meanOf">;
  readonly #entries = new Map<JobClass, Entry>();
  readonly #groups = new Forest(BOUNDS);
  /** By owner, the lines whose need is known, and the others. */
  readonly #known = new Forest(NEEDS);
  readonly #unknown = new Forest(NEEDS);
  /** The lines without a time limit, by the kind of job whose durations give their need. */
  readonly #estimated = new Map<string, Set<Entry>>();
  /** Computed on first use after a change. */
  #branches: readonly QueueBranch[] | null = null;

  constructor(durations: Pick<DurationIndex, "meanOf">) {
    this.#durations = durations;
  }

  /** Call it after each change of the line, also when it has become empty. */
  update(line: JobClass): void {
    const before = this.#entries.get(line);
    if (before !== undefined) this.#edit("delete", before);
    this.#entries.delete(line);
    const [first] = line.jobs();
    if (first === undefined) return;
    const work = this.#work(first);
    const newest = line.newestFrom ?? first.queuedFrom;
    const entry = { line, first, work, newest, group: groupKey(line, first, work) };
    this.#entries.set(line, entry);
    this.#edit("add", entry);
  }

  /** Call it when the mean duration of this kind of job has changed. */
  reestimate(kind: string): void {
    const entries = [...(this.#estimated.get(kind) ?? [])];
    for (const { line, first, work } of entries) if (this.#work(first) !== work) this.update(line);
  }

  branches(): readonly QueueBranch[] {
    this.#branches ??= [...this.#groups.trees.values()].flatMap((tree) => asBranches(tree, tree.root));
    return this.#branches;
  }

  /** The owner's known needs from the least on, as long as their work passes the test; null if there are none. */
  needs(owner: string, passes: (work: number) => boolean): Needs | null {
    return this.#known.trees.get(owner)?.summaryWhile(({ work }) => passes(work)) ?? null;
  }

  /** Since when (Unix ms) the owner's newest job of unknown need is queued; 0 if there is none. */
  newestUnknown(owner: string): number {
    return this.#unknown.trees.get(owner)?.summaryWhile(() => true)?.newest ?? 0;
  }

  #work(job: JobRecord): number {
    const need = needOf(job, job.spec.maxRunSeconds === undefined ? this.#durations.meanOf(job) : null);
    return need === null ? UNKNOWN : workOf(need);
  }

  #edit(action: "add" | "delete", entry: Entry): void {
    const { first, work, group } = entry;
    this.#branches = null;
    this.#groups.edit(action, group, entry);
    (work === UNKNOWN ? this.#unknown : this.#known).edit(action, ownerOf(first), entry);
    if (first.spec.maxRunSeconds !== undefined) return;
    const kind = kindOf(first);
    const entries = this.#estimated.get(kind) ?? new Set();
    entries[action](entry);
    if (entries.size === 0) this.#estimated.delete(kind);
    else this.#estimated.set(kind, entries);
  }
}

/** Lines share a group only if the scheduler treats them by the same rules. */
function groupKey(line: JobClass, first: JobRecord, work: number): string {
  const { spec, gaveWay } = first;
  const rules = [
    work === UNKNOWN,
    spec.maxRunSeconds === undefined,
    spec.deadline === undefined,
    gaveWay === undefined,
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

/** Trees by key; none is empty. */
class Forest<Summary> {
  readonly trees = new Map<string, SummaryTree<Entry, Summary>>();
  readonly #rules: TreeRules<Entry, Summary>;

  constructor(rules: TreeRules<Entry, Summary>) {
    this.#rules = rules;
  }

  edit(action: "add" | "delete", key: string, entry: Entry): void {
    const tree = this.trees.get(key) ?? new SummaryTree(this.#rules);
    tree[action](entry);
    if (tree.root === null) this.trees.delete(key);
    else this.trees.set(key, tree);
  }
}

function byWork(a: Entry, b: Entry): number {
  return a.work - b.work || a.first.id - b.first.id;
}

const BOUNDS: TreeRules<Entry, JobRecord> = {
  compare: byWork,
  summarize: ({ first }) => first,
  join: (smaller, larger) => ({
    ...smaller,
    id: smaller.id < larger.id ? smaller.id : larger.id,
    queuedFrom: Math.min(smaller.queuedFrom, larger.queuedFrom),
    ...(smaller.gaveWay && {
      gaveWay: { ...smaller.gaveWay, at: Math.min(smaller.gaveWay.at, larger.gaveWay?.at ?? Infinity) },
    }),
  }),
};

const NEEDS: TreeRules<Entry, Needs> = {
  compare: byWork,
  summarize: ({ work, newest }) => ({ leastWork: work, mostWork: work, distinct: 1, newest }),
  join: (smaller, larger) => ({
    leastWork: smaller.leastWork,
    mostWork: larger.mostWork,
    distinct: smaller.distinct + larger.distinct - (smaller.mostWork === larger.leastWork ? 1 : 0),
    newest: Math.max(smaller.newest, larger.newest),
  }),
};
