// Original file: proto/gpumesh/v1/orders.proto

import type { Fence as _gpumesh_v1_Fence, Fence__Output as _gpumesh_v1_Fence__Output } from '../../gpumesh/v1/Fence.ts';
import type { Secrets as _gpumesh_v1_Secrets, Secrets__Output as _gpumesh_v1_Secrets__Output } from '../../gpumesh/v1/Secrets.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * Ends all processes of the attempt on this node. The node reports `stopped` once it is proven that they have ended. If
 * the daemon does not know the attempt, it only writes the tombstone.
 */
export interface StopOrder {
  'term'?: (number | string | Long);
  'jobId'?: (number | string | Long);
  'attempt'?: (number);
  'fence'?: (_gpumesh_v1_Fence | null);
  'graceMs'?: (number | string | Long);
  /**
   * The savers have ended on all nodes, so the other processes may end too.
   */
  'ranksEnded'?: (boolean);
  /**
   * The grace period begins with the job's `onPreempt` command. A later order without this cuts the command short.
   */
  'runOnPreempt'?: (boolean);
  /**
   * For that command, in case the daemon has restarted.
   */
  'secrets'?: (_gpumesh_v1_Secrets | null);
  /**
   * The mesh still waits for this part, so a paused one resumes for its grace period. Otherwise it never runs again.
   */
  'isCurrent'?: (boolean);
  /**
   * The node may report that the part has released its GPUs, before its last checkpoint is replicated.
   */
  'mayRelease'?: (boolean);
}

/**
 * Ends all processes of the attempt on this node. The node reports `stopped` once it is proven that they have ended. If
 * the daemon does not know the attempt, it only writes the tombstone.
 */
export interface StopOrder__Output {
  'term': (number);
  'jobId': (number);
  'attempt': (number);
  'fence': (_gpumesh_v1_Fence__Output | null);
  'graceMs': (number);
  /**
   * The savers have ended on all nodes, so the other processes may end too.
   */
  'ranksEnded': (boolean);
  /**
   * The grace period begins with the job's `onPreempt` command. A later order without this cuts the command short.
   */
  'runOnPreempt': (boolean);
  /**
   * For that command, in case the daemon has restarted.
   */
  'secrets': (_gpumesh_v1_Secrets__Output | null);
  /**
   * The mesh still waits for this part, so a paused one resumes for its grace period. Otherwise it never runs again.
   */
  'isCurrent': (boolean);
  /**
   * The node may report that the part has released its GPUs, before its last checkpoint is replicated.
   */
  'mayRelease': (boolean);
}
