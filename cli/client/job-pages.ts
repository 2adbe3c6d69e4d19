import type { ListJobsReply__Output } from "../../proto/gen/gpumesh/v1/ListJobsReply.ts";
import type { Connection } from "./connection.ts";

/** Some jobs, the newest first, and the number of older ones that are not in the list. */
export type JobList = Pick<ListJobsReply__Output, "jobs" | "more">;

export interface JobsOptions {
  readonly states?: readonly string[];
  /** Only this many, the newest. Default: all. */
  readonly limit?: number;
  /** Only the members of this array. Default: the arrays, and all jobs that are not members of one. */
  readonly array?: number;
  /** Only the newest job of each trial of this sweep. */
  readonly sweep?: number;
  /** Only jobs with this number or a lower one. */
  readonly upTo?: number;
  /** As in `ListJobsRequest`. */
  readonly filter?: {
    readonly users?: string[];
    readonly names?: string[];
    readonly namePatterns?: string[];
    readonly sinceMs?: number;
    readonly command?: string;
  };
  readonly fold?: boolean;
  /** Lets the mesh leave `specJson` and `secrets` empty. */
  readonly withoutSpec?: boolean;
}

const PAGE_JOBS_MAX = 1_000;

/** See `Mesh.jobPages`. */
export async function* jobPages(
  connection: Connection,
  { states = [], limit = Infinity, array = 0, sweep = 0, upTo, filter, fold, withoutSpec }: JobsOptions = {},
): AsyncGenerator<JobList, void> {
  let [left, cursor, more] = [limit, upTo === undefined ? 0 : upTo + 1, 0];
  do {
    const request = {
      states: [...states],
      limit: Math.min(left, PAGE_JOBS_MAX),
      arrayId: array,
      sweepId: sweep,
      cursor,
      ...(filter && { filter }),
      ...(fold && { fold }),
      ...(withoutSpec && { withoutSpec }),
    };
    const page = await connection.unary("listJobs", request);
    // Only the first and the last page count the jobs that follow.
    more = cursor === 0 || page.cursor === 0 ? page.more : Math.max(1, more - page.jobs.length);
    yield { jobs: page.jobs, more };
    left -= page.jobs.length;
    ({ cursor } = page);
  } while (cursor !== 0 && left > 0);
}
