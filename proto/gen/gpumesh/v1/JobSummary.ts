// Original file: proto/gpumesh/v1/job-search.proto

import type { JobArray as _gpumesh_v1_JobArray, JobArray__Output as _gpumesh_v1_JobArray__Output } from '../../gpumesh/v1/JobArray.ts';
import type { ArrayMember as _gpumesh_v1_ArrayMember, ArrayMember__Output as _gpumesh_v1_ArrayMember__Output } from '../../gpumesh/v1/ArrayMember.ts';
import type { Sweep as _gpumesh_v1_Sweep, Sweep__Output as _gpumesh_v1_Sweep__Output } from '../../gpumesh/v1/Sweep.ts';
import type { Long } from '@grpc/proto-loader';

export interface JobSummary {
  /**
   * Its number.
   */
  'id'?: (number | string | Long);
  /**
   * job, array (also for a map) or sweep.
   */
  'kind'?: (string);
  /**
   * As in Job.
   */
  'name'?: (string);
  /**
   * The submitter.
   */
  'user'?: (string);
  /**
   * As in Job. A sweep's follows from its trials as an array's from its tasks, without those that were stopped early.
   */
  'state'?: (string);
  /**
   * Why it waits, failed or was cancelled.
   */
  'reason'?: (string);
  /**
   * The request of the job, or of each task or trial, e.g. `2 GPUs`.
   */
  'size'?: (string);
  /**
   * As in Job.
   */
  'submittedAtMs'?: (number | string | Long);
  /**
   * How long its newest attempt has run. For an array or sweep, the time from the first start to the last end.
   */
  'elapsedMs'?: (number | string | Long);
  /**
   * As in Job.
   */
  'array'?: (_gpumesh_v1_JobArray | null);
  /**
   * As in Job.
   */
  'member'?: (_gpumesh_v1_ArrayMember | null);
  /**
   * Set for a sweep, with the first trial of its ranking, and without its file.
   */
  'sweep'?: (_gpumesh_v1_Sweep | null);
  /**
   * Its beginning, in one line.
   */
  'command'?: (string);
  /**
   * As in Job; for an array or a sweep, the GPUs of its running jobs.
   */
  'gpus'?: (number | string);
  'unsavedWork'?: (string);
  /**
   * The beginning of that in Job.
   */
  'warning'?: (string);
  /**
   * As in Job.
   */
  'displayState'?: (string);
  '_command'?: "command";
  '_gpus'?: "gpus";
  '_unsavedWork'?: "unsavedWork";
  '_warning'?: "warning";
  '_displayState'?: "displayState";
}

export interface JobSummary__Output {
  /**
   * Its number.
   */
  'id': (number);
  /**
   * job, array (also for a map) or sweep.
   */
  'kind': (string);
  /**
   * As in Job.
   */
  'name': (string);
  /**
   * The submitter.
   */
  'user': (string);
  /**
   * As in Job. A sweep's follows from its trials as an array's from its tasks, without those that were stopped early.
   */
  'state': (string);
  /**
   * Why it waits, failed or was cancelled.
   */
  'reason': (string);
  /**
   * The request of the job, or of each task or trial, e.g. `2 GPUs`.
   */
  'size': (string);
  /**
   * As in Job.
   */
  'submittedAtMs': (number);
  /**
   * How long its newest attempt has run. For an array or sweep, the time from the first start to the last end.
   */
  'elapsedMs': (number);
  /**
   * As in Job.
   */
  'array': (_gpumesh_v1_JobArray__Output | null);
  /**
   * As in Job.
   */
  'member': (_gpumesh_v1_ArrayMember__Output | null);
  /**
   * Set for a sweep, with the first trial of its ranking, and without its file.
   */
  'sweep': (_gpumesh_v1_Sweep__Output | null);
  /**
   * Its beginning, in one line.
   */
  'command'?: (string);
  /**
   * As in Job; for an array or a sweep, the GPUs of its running jobs.
   */
  'gpus'?: (number);
  'unsavedWork'?: (string);
  /**
   * The beginning of that in Job.
   */
  'warning'?: (string);
  /**
   * As in Job.
   */
  'displayState'?: (string);
  '_command'?: "command";
  '_gpus'?: "gpus";
  '_unsavedWork'?: "unsavedWork";
  '_warning'?: "warning";
  '_displayState'?: "displayState";
}
