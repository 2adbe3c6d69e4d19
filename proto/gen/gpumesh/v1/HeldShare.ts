// Original file: proto/gpumesh/v1/nodes.proto

import type { Long } from '@grpc/proto-loader';

/**
 * The resources that one job uses on one node.
 */
export interface HeldShare {
  'jobId'?: (number | string | Long);
  'name'?: (string);
  /**
   * As in Job.
   */
  'state'?: (string);
  'attempt'?: (number);
  /**
   * 0 if its ranks have not started.
   */
  'startedAtMs'?: (number | string | Long);
  'gpus'?: (number);
  'slots'?: (number);
  /**
   * When its time limit or its deadline ends it; 0 if it has neither, or has not started.
   */
  'untilMs'?: (number | string | Long);
  /**
   * 0 if the job asks for no amount of memory.
   */
  'memoryMib'?: (number | string | Long);
  /**
   * The part of its single GPU, such as 0.5, or a MIG device such as 1g.10gb. Empty if it has whole GPUs.
   */
  'gpuPart'?: (string);
  /**
   * Set if `slots` is rounded up, because jobs have parts of slots.
   */
  'exactSlots'?: (number | string);
  /**
   * The user who submitted the job; absent if its workspace is hidden from the caller.
   */
  'user'?: (string);
  /**
   * Set for a component of a job, e.g. `12+gen`. `job_id` is then the `id` of that JobComponent.
   */
  'label'?: (string);
  /**
   * Set if a word tells users more than `state`: paused, or unknown if the job may still run on this lost node.
   */
  'displayState'?: (string);
  '_exactSlots'?: "exactSlots";
  '_user'?: "user";
  '_label'?: "label";
  '_displayState'?: "displayState";
}

/**
 * The resources that one job uses on one node.
 */
export interface HeldShare__Output {
  'jobId': (number);
  'name': (string);
  /**
   * As in Job.
   */
  'state': (string);
  'attempt': (number);
  /**
   * 0 if its ranks have not started.
   */
  'startedAtMs': (number);
  'gpus': (number);
  'slots': (number);
  /**
   * When its time limit or its deadline ends it; 0 if it has neither, or has not started.
   */
  'untilMs': (number);
  /**
   * 0 if the job asks for no amount of memory.
   */
  'memoryMib': (number);
  /**
   * The part of its single GPU, such as 0.5, or a MIG device such as 1g.10gb. Empty if it has whole GPUs.
   */
  'gpuPart': (string);
  /**
   * Set if `slots` is rounded up, because jobs have parts of slots.
   */
  'exactSlots'?: (number);
  /**
   * The user who submitted the job; absent if its workspace is hidden from the caller.
   */
  'user'?: (string);
  /**
   * Set for a component of a job, e.g. `12+gen`. `job_id` is then the `id` of that JobComponent.
   */
  'label'?: (string);
  /**
   * Set if a word tells users more than `state`: paused, or unknown if the job may still run on this lost node.
   */
  'displayState'?: (string);
  '_exactSlots'?: "exactSlots";
  '_user'?: "user";
  '_label'?: "label";
  '_displayState'?: "displayState";
}
