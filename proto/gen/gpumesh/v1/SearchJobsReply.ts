// Original file: proto/gpumesh/v1/job-search.proto

import type { JobSummary as _gpumesh_v1_JobSummary, JobSummary__Output as _gpumesh_v1_JobSummary__Output } from '../../gpumesh/v1/JobSummary.ts';

export interface SearchJobsReply {
  /**
   * In the requested order.
   */
  'jobs'?: (_gpumesh_v1_JobSummary)[];
  /**
   * The number of matches on all pages.
   */
  'total'?: (number);
  /**
   * Counts the matches as if `states` were empty.
   */
  'jobsByState'?: ({[key: string]: number});
  /**
   * How many further matches `with_failed_tasks` gives the state `failed`.
   */
  'partlyFailed'?: (number);
  '_partlyFailed'?: "partlyFailed";
}

export interface SearchJobsReply__Output {
  /**
   * In the requested order.
   */
  'jobs': (_gpumesh_v1_JobSummary__Output)[];
  /**
   * The number of matches on all pages.
   */
  'total': (number);
  /**
   * Counts the matches as if `states` were empty.
   */
  'jobsByState': ({[key: string]: number});
  /**
   * How many further matches `with_failed_tasks` gives the state `failed`.
   */
  'partlyFailed'?: (number);
  '_partlyFailed'?: "partlyFailed";
}
