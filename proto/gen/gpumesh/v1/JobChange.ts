// Original file: proto/gpumesh/v1/jobs.proto

import type { Long } from '@grpc/proto-loader';

/**
 * One change that by itself would start a waiting job now.
 */
export interface JobChange {
  /**
   * A property of the job file (nodeCount, gpusPerNode, slotsPerNode, resources.memory, gpu, nodeLabels, sameLabel,
   * constraints.maxWallClockTime, pool or priority), or `cancel` for another job, or `resume` for a drained node.
   */
  'kind'?: (string);
  /**
   * The new value of the property (empty to remove it), the number of the other job, or the name of the node.
   */
  'to'?: (string);
  /**
   * The jobs that it would preempt with this priority. They are queued again.
   */
  'preempts'?: (number | string | Long)[];
}

/**
 * One change that by itself would start a waiting job now.
 */
export interface JobChange__Output {
  /**
   * A property of the job file (nodeCount, gpusPerNode, slotsPerNode, resources.memory, gpu, nodeLabels, sameLabel,
   * constraints.maxWallClockTime, pool or priority), or `cancel` for another job, or `resume` for a drained node.
   */
  'kind': (string);
  /**
   * The new value of the property (empty to remove it), the number of the other job, or the name of the node.
   */
  'to': (string);
  /**
   * The jobs that it would preempt with this priority. They are queued again.
   */
  'preempts': (number)[];
}
