import { jobId, type JobId } from "../ids.ts";
import { contains, indexesOf, lastOf, type IndexSet } from "../index-set.ts";
import { UNTRIED, type ArrayShape, type Dependency, type JobRecord, type Submission } from "./job.ts";

/** The highest index of a member. */
export const ARRAY_INDEX_MAX = 99_999;

/**
 * Jobs that differ only in their index, kept as one record. A member gets a record of its own when it first gets
 * nodes, or when it is cancelled alone. The members' numbers follow the array's number, see `memberId`.
 */
export interface JobArray extends Submission, ArrayShape {
  /** The members that have no record of their own. */
  readonly together: IndexSet;
  /** As in a queued job. */
  readonly waitsFor?: readonly Dependency[];
  /** Set once the members in `together` will never run. `skipped` is as in a cancelled job. */
  readonly cancelled: { readonly at: number; readonly reason: string; readonly skipped?: true } | null;
}

/** The job number of a member. If the array leaves an index out, no job gets its number. */
export function memberId(array: JobId, index: number): JobId {
  return jobId(array + 1 + index);
}

/** The highest job number that the array takes. */
export function lastMemberId({ id, indexes }: JobArray): JobId {
  return memberId(id, lastOf(indexes));
}

/** A member that has no record of its own; null for any other job. */
export function memberOf(array: JobArray, id: JobId): JobRecord | null {
  const index = id - memberId(array.id, 0);
  return contains(array.together, index) ? memberAt(array, index) : null;
}

/** All members without a record of their own, by ascending number. */
export function* membersTogether(array: JobArray): Generator<JobRecord> {
  for (const index of indexesOf(array.together)) yield memberAt(array, index);
}

function cancelledBy({ at, ...why }: NonNullable<JobArray["cancelled"]>): JobRecord["state"] {
  return { kind: "cancelled", endedAt: at, ...why };
}

function memberAt({ id, requestId, spec, cancelled, waitsFor, ...rest }: JobArray, index: number): JobRecord {
  const { submittedAt, queuedFrom, submittedBy } = rest;
  return {
    id: memberId(id, index),
    requestId: `${requestId}/${index}`,
    spec: { ...spec, member: { array: id, index } },
    submittedAt,
    queuedFrom,
    submittedBy,
    state:
      cancelled === null
        ? {
            kind: "queued",
            since: submittedAt,
            notBefore: null,
            because: null,
            ...(waitsFor === undefined ? {} : { waitsFor }),
          }
        : cancelledBy(cancelled),
    ...UNTRIED,
  };
}
