// Original file: proto/gpumesh/v1/jobs.proto

import type { ChangeJobRequest as _gpumesh_v1_ChangeJobRequest, ChangeJobRequest__Output as _gpumesh_v1_ChangeJobRequest__Output } from '../../gpumesh/v1/ChangeJobRequest.ts';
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
  /**
   * The command line that makes the change; absent if the job has to be submitted anew.
   */
  'command'?: (string);
  /**
   * Set if ChangeJob makes the change: send this, with a request id.
   */
  'request'?: (_gpumesh_v1_ChangeJobRequest | null);
  /**
   * The users of the jobs that it preempts or cancels, and their unsaved work, in words.
   */
  'losses'?: (string);
  '_command'?: "command";
  '_request'?: "request";
  '_losses'?: "losses";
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
  /**
   * The command line that makes the change; absent if the job has to be submitted anew.
   */
  'command'?: (string);
  /**
   * Set if ChangeJob makes the change: send this, with a request id.
   */
  'request'?: (_gpumesh_v1_ChangeJobRequest__Output | null);
  /**
   * The users of the jobs that it preempts or cancels, and their unsaved work, in words.
   */
  'losses'?: (string);
  '_command'?: "command";
  '_request'?: "request";
  '_losses'?: "losses";
}
