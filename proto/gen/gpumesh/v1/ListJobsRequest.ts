// Original file: proto/gpumesh/v1/jobs.proto

import type { Long } from '@grpc/proto-loader';

export interface ListJobsRequest {
  /**
   * Only jobs in these states; empty for all.
   */
  'states'?: (string)[];
  /**
   * The most jobs in the reply, up to 1000; 0 means 1000.
   */
  'limit'?: (number);
  /**
   * Lists only the tasks of this array. 0 lists all jobs except members of arrays.
   */
  'arrayId'?: (number | string | Long);
  /**
   * Lists only the newest job of each trial of this sweep; 0 for no sweep.
   */
  'sweepId'?: (number | string | Long);
  /**
   * The cursor of the previous reply, for the next page; 0 for the first page.
   */
  'cursor'?: (number | string | Long);
}

export interface ListJobsRequest__Output {
  /**
   * Only jobs in these states; empty for all.
   */
  'states': (string)[];
  /**
   * The most jobs in the reply, up to 1000; 0 means 1000.
   */
  'limit': (number);
  /**
   * Lists only the tasks of this array. 0 lists all jobs except members of arrays.
   */
  'arrayId': (number);
  /**
   * Lists only the newest job of each trial of this sweep; 0 for no sweep.
   */
  'sweepId': (number);
  /**
   * The cursor of the previous reply, for the next page; 0 for the first page.
   */
  'cursor': (number);
}
