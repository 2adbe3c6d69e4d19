// Original file: proto/gpumesh/v1/history.proto

import type { Long } from '@grpc/proto-loader';

/**
 * The GPUs that one attempt held on one node.
 */
export interface GpuAllocation {
  'jobId'?: (number | string | Long);
  'name'?: (string);
  'user'?: (string);
  'node'?: (string);
  'gpuIndexes'?: (number)[];
  'fromMs'?: (number | string | Long);
  /**
   * 0 while it lasts.
   */
  'untilMs'?: (number | string | Long);
  /**
   * `preempted` or `moved` if the attempt ended so, and the text of that event, which has the reason; else absent.
   */
  'outcome'?: (string);
  'reason'?: (string);
  '_outcome'?: "outcome";
  '_reason'?: "reason";
}

/**
 * The GPUs that one attempt held on one node.
 */
export interface GpuAllocation__Output {
  'jobId': (number);
  'name': (string);
  'user': (string);
  'node': (string);
  'gpuIndexes': (number)[];
  'fromMs': (number);
  /**
   * 0 while it lasts.
   */
  'untilMs': (number);
  /**
   * `preempted` or `moved` if the attempt ended so, and the text of that event, which has the reason; else absent.
   */
  'outcome'?: (string);
  'reason'?: (string);
  '_outcome'?: "outcome";
  '_reason'?: "reason";
}
