// Original file: proto/gpumesh/v1/jobs.proto

import type { VariableChanges as _gpumesh_v1_VariableChanges, VariableChanges__Output as _gpumesh_v1_VariableChanges__Output } from '../../gpumesh/v1/VariableChanges.ts';
import type { Long } from '@grpc/proto-loader';

export interface ChangeJobRequest {
  /**
   * A job, an array task, an array or a sweep.
   */
  'jobId'?: (number | string | Long);
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  /**
   * `hold`, `release`, `update`, `requeue`, or `requeueHold` for a requeue and a hold in one step. `edit` is the same as `update`.
   */
  'action'?: (string);
  /**
   * This and the fields below are for `update`, which needs at least one. low, normal, high, or -1000 to 1000.
   */
  'priority'?: (string);
  /**
   * The time limit: a duration such as `12h`, `+2h` to extend the present limit, or `none`.
   */
  'time'?: (string);
  /**
   * The new name. The trials of a sweep keep theirs.
   */
  'name'?: (string);
  /**
   * The pool of queued jobs, for all of their alternatives.
   */
  'pool'?: (string);
  /**
   * When queued jobs may start: a time such as `2026-12-24T18:00:00Z`, a duration from now, or `now`.
   */
  'begin'?: (string);
  /**
   * How many tasks of an array, or trials of a sweep, may run at one time. `none` lifts the limit of an array.
   */
  'atOnce'?: (string);
  /**
   * Changes the variables of queued jobs. Only their submitter may.
   */
  'variables'?: (_gpumesh_v1_VariableChanges | null);
  /**
   * Replaces the dependencies of queued jobs: entries such as `afterok:12` with commas between them, or `none`.
   */
  'after'?: (string);
  /**
   * Replaces the ports that colleagues may reach, also of running jobs: `6006,8265`, or `none`. Only the submitter and operators may.
   */
  'expose'?: (string);
  '_priority'?: "priority";
  '_time'?: "time";
  '_name'?: "name";
  '_pool'?: "pool";
  '_begin'?: "begin";
  '_atOnce'?: "atOnce";
  '_variables'?: "variables";
  '_after'?: "after";
  '_expose'?: "expose";
}

export interface ChangeJobRequest__Output {
  /**
   * A job, an array task, an array or a sweep.
   */
  'jobId': (number);
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  /**
   * `hold`, `release`, `update`, `requeue`, or `requeueHold` for a requeue and a hold in one step. `edit` is the same as `update`.
   */
  'action': (string);
  /**
   * This and the fields below are for `update`, which needs at least one. low, normal, high, or -1000 to 1000.
   */
  'priority'?: (string);
  /**
   * The time limit: a duration such as `12h`, `+2h` to extend the present limit, or `none`.
   */
  'time'?: (string);
  /**
   * The new name. The trials of a sweep keep theirs.
   */
  'name'?: (string);
  /**
   * The pool of queued jobs, for all of their alternatives.
   */
  'pool'?: (string);
  /**
   * When queued jobs may start: a time such as `2026-12-24T18:00:00Z`, a duration from now, or `now`.
   */
  'begin'?: (string);
  /**
   * How many tasks of an array, or trials of a sweep, may run at one time. `none` lifts the limit of an array.
   */
  'atOnce'?: (string);
  /**
   * Changes the variables of queued jobs. Only their submitter may.
   */
  'variables'?: (_gpumesh_v1_VariableChanges__Output | null);
  /**
   * Replaces the dependencies of queued jobs: entries such as `afterok:12` with commas between them, or `none`.
   */
  'after'?: (string);
  /**
   * Replaces the ports that colleagues may reach, also of running jobs: `6006,8265`, or `none`. Only the submitter and operators may.
   */
  'expose'?: (string);
  '_priority'?: "priority";
  '_time'?: "time";
  '_name'?: "name";
  '_pool'?: "pool";
  '_begin'?: "begin";
  '_atOnce'?: "atOnce";
  '_variables'?: "variables";
  '_after'?: "after";
  '_expose'?: "expose";
}
