// Original file: proto/gpumesh/v1/job-search.proto

import type { JobFilter as _gpumesh_v1_JobFilter, JobFilter__Output as _gpumesh_v1_JobFilter__Output } from '../../gpumesh/v1/JobFilter.ts';
import type { Long } from '@grpc/proto-loader';

export interface SearchJobsRequest {
  /**
   * Each word must be the number, or a part of the name, user, pool or command, in any case. At most 200 characters.
   */
  'text'?: (string);
  /**
   * Only these states; empty for all.
   */
  'states'?: (string)[];
  /**
   * Only the jobs of this user; empty for all.
   */
  'user'?: (string);
  /**
   * Only this kind, as in JobSummary; empty for all.
   */
  'kind'?: (string);
  /**
   * Searches the tasks of this array. With 0, a task is found only by its number, and a trial by its number or name.
   */
  'arrayId'?: (number | string | Long);
  /**
   * id, name, user, state (failures first) or time, with `-` before it for descending order; empty means `-id`.
   */
  'sort'?: (string);
  /**
   * The number of matches to skip, up to 10000.
   */
  'offset'?: (number);
  /**
   * The most jobs in the reply, up to 1000; 0 means 1000.
   */
  'limit'?: (number);
  'filter'?: (_gpumesh_v1_JobFilter | null);
  /**
   * The state `failed` also finds an array or sweep in another state, if one of its tasks or trials has failed.
   */
  'withFailedTasks'?: (boolean);
  '_filter'?: "filter";
  '_withFailedTasks'?: "withFailedTasks";
}

export interface SearchJobsRequest__Output {
  /**
   * Each word must be the number, or a part of the name, user, pool or command, in any case. At most 200 characters.
   */
  'text': (string);
  /**
   * Only these states; empty for all.
   */
  'states': (string)[];
  /**
   * Only the jobs of this user; empty for all.
   */
  'user': (string);
  /**
   * Only this kind, as in JobSummary; empty for all.
   */
  'kind': (string);
  /**
   * Searches the tasks of this array. With 0, a task is found only by its number, and a trial by its number or name.
   */
  'arrayId': (number);
  /**
   * id, name, user, state (failures first) or time, with `-` before it for descending order; empty means `-id`.
   */
  'sort': (string);
  /**
   * The number of matches to skip, up to 10000.
   */
  'offset': (number);
  /**
   * The most jobs in the reply, up to 1000; 0 means 1000.
   */
  'limit': (number);
  'filter'?: (_gpumesh_v1_JobFilter__Output | null);
  /**
   * The state `failed` also finds an array or sweep in another state, if one of its tasks or trials has failed.
   */
  'withFailedTasks'?: (boolean);
  '_filter'?: "filter";
  '_withFailedTasks'?: "withFailedTasks";
}
