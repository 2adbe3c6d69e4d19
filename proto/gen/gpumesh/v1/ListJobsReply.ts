// Original file: proto/gpumesh/v1/jobs.proto

import type { Job as _gpumesh_v1_Job, Job__Output as _gpumesh_v1_Job__Output } from '../../gpumesh/v1/Job.ts';
import type { Long } from '@grpc/proto-loader';

export interface ListJobsReply {
  /**
   * Newest first.
   */
  'jobs'?: (_gpumesh_v1_Job)[];
  /**
   * How many older jobs follow. This is exact on the first page. On later pages it only says whether any follow.
   */
  'more'?: (number);
  /**
   * The cursor for the next page; 0 if there is none. Each job is listed once, even if other jobs start and end
   * meanwhile.
   */
  'cursor'?: (number | string | Long);
}

export interface ListJobsReply__Output {
  /**
   * Newest first.
   */
  'jobs': (_gpumesh_v1_Job__Output)[];
  /**
   * How many older jobs follow. This is exact on the first page. On later pages it only says whether any follow.
   */
  'more': (number);
  /**
   * The cursor for the next page; 0 if there is none. Each job is listed once, even if other jobs start and end
   * meanwhile.
   */
  'cursor': (number);
}
