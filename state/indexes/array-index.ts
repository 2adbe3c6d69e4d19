import sortedBTree from "sorted-btree";
import { countIndexes } from "../../model/index-set.ts";
import type { JobId } from "../../model/ids.ts";
import { mayBegin, memberOf, membersTogether, type JobArray } from "../../model/job/job-array.ts";
import {
  isTerminal,
  isYetToStart,
  type JobRecord,
  type JobState,
  type JobSummary,
} from "../../model/job/job.ts";
import { requestOfJob, type JobClass } from "./job-index.ts";

const { default: BTree } = sortedBTree;

/** How many tasks of an array are in each state. */
export type MemberCounts = ReadonlyMap<JobState["kind"], number>;

/** All arrays, with the states of their members. */
export class ArrayIndex {
  readonly #arrays = new BTree<JobId, JobArray>([], (a, b) => a - b);
  /** The arrays that still have members to start. */
  readonly #open = new Map<JobId, JobArray>();
  /** For each array, the states of the members that have a record of their own. */
  readonly #apart = new Map<JobId, Map<JobState["kind"], number>>();
  /** For each array, how many of those are yet to start. */
  readonly #yetToStart = new Map<JobId, number>();

  /** Sorted by number. */
  all(): Iterable<JobArray> {
    return this.#arrays.values();
  }

  get(id: JobId): JobArray | undefined {
    return this.#arrays.get(id);
  }

  put(array: JobArray): void {
    this.#arrays.set(array.id, array);
    if (mayBegin(array)) this.#open.set(array.id, array);
    else this.#open.delete(array.id);
  }

  delete(id: JobId): void {
    this.#arrays.delete(id);
    this.#apart.delete(id);
  }

  /** The member with this number, unless it has a record of its own. */
  member(id: JobId): JobRecord | undefined {
    const array = this.#arrays.nextLowerPair(id)?.[1];
    return array === undefined ? undefined : (memberOf(array, id) ?? undefined);
  }

  /** Counts the new state of a member that has a record of its own. */
  move(before: JobSummary | undefined, job: JobSummary): void {
    const { spec, state } = job;
    if (spec.member === undefined) return;
    const counts = this.#apart.get(spec.member.array) ?? new Map<JobState["kind"], number>();
    this.#apart.set(spec.member.array, counts);
    if (before !== undefined) add(counts, before.state.kind, -1);
    add(counts, state.kind, 1);
    if (before !== undefined && isYetToStart(before)) add(this.#yetToStart, spec.member.array, -1);
    if (isYetToStart(job)) add(this.#yetToStart, spec.member.array, 1);
  }

  hasTasksToStart({ id, cancelled, together }: JobArray): boolean {
    return this.#yetToStart.has(id) || (cancelled === null && together.length > 0);
  }

  counts(array: JobArray): MemberCounts {
    const counts = new Map(this.#apart.get(array.id));
    add(counts, array.cancelled === null ? "queued" : "cancelled", countIndexes(array.together));
    for (const { indexes } of array.skipped ?? []) add(counts, "cancelled", countIndexes(indexes));
    return counts;
  }

  /** How many more members may start before others have ended. */
  placesLeft({ id, atOnce }: JobArray): number {
    if (atOnce === null) return Infinity;
    const counts = this.#apart.get(id) ?? new Map<JobState["kind"], number>();
    let begun = 0;
    for (const [kind, count] of counts) if (!isTerminal({ kind })) begun += count;
    return atOnce - begun;
  }

  /** The members that may start now, one line for each array. */
  lines(): readonly JobClass[] {
    const lines: JobClass[] = [];
    for (const array of this.#open.values()) {
      const places = this.placesLeft(array);
      if (places <= 0 || (array.waitsFor && membersTogether(array).next().done)) continue;
      lines.push({
        priority: array.spec.priority,
        request: requestOfJob(array),
        jobs: () => membersTogether(array).take(places),
      });
    }
    return lines;
  }
}

function add<K>(counts: Map<K, number>, key: K, change: number): void {
  const count = (counts.get(key) ?? 0) + change;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}
