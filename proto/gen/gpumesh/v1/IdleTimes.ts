// Original file: proto/gpumesh/v1/jobs.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Why an attempt held its nodes without running. Each time is that of its slowest node.
 */
export interface IdleTimes {
  /**
   * Waiting for code, data sets, inputs, the environment and the image.
   */
  'fetchMs'?: (number | string | Long);
  'restoreMs'?: (number | string | Long);
  /**
   * The rest from placement to start: mounts, prolog, setup and the job's preparation.
   */
  'preparationMs'?: (number | string | Long);
  'pausedMs'?: (number | string | Long);
  /**
   * After the last process, while its checkpoint and results were brought to safety.
   */
  'copyMs'?: (number | string | Long);
}

/**
 * Why an attempt held its nodes without running. Each time is that of its slowest node.
 */
export interface IdleTimes__Output {
  /**
   * Waiting for code, data sets, inputs, the environment and the image.
   */
  'fetchMs': (number);
  'restoreMs': (number);
  /**
   * The rest from placement to start: mounts, prolog, setup and the job's preparation.
   */
  'preparationMs': (number);
  'pausedMs': (number);
  /**
   * After the last process, while its checkpoint and results were brought to safety.
   */
  'copyMs': (number);
}
