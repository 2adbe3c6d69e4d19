// Original file: proto/gpumesh/v1/jobs.proto

import type { JobFilter as _gpumesh_v1_JobFilter, JobFilter__Output as _gpumesh_v1_JobFilter__Output } from '../../gpumesh/v1/JobFilter.ts';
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
  'filter'?: (_gpumesh_v1_JobFilter | null);
  /**
   * With `array_id`: tasks that never had nodes and differ only in their index are listed as one, see
   * `ArrayMember.folded`. These entries begin the first page, beyond its limit. A task that starts meanwhile may also be
   * listed alone.
   */
  'fold'?: (boolean);
  /**
   * Lets the reply leave out `spec_json` and `secrets`, which may be most of it.
   */
  'withoutSpec'?: (boolean);
  '_filter'?: "filter";
  '_fold'?: "fold";
  '_withoutSpec'?: "withoutSpec";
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
  'filter'?: (_gpumesh_v1_JobFilter__Output | null);
  /**
   * With `array_id`: tasks that never had nodes and differ only in their index are listed as one, see
   * `ArrayMember.folded`. These entries begin the first page, beyond its limit. A task that starts meanwhile may also be
   * listed alone.
   */
  'fold'?: (boolean);
  /**
   * Lets the reply leave out `spec_json` and `secrets`, which may be most of it.
   */
  'withoutSpec'?: (boolean);
  '_filter'?: "filter";
  '_fold'?: "fold";
  '_withoutSpec'?: "withoutSpec";
}
