// Original file: proto/gpumesh/v1/pools.proto

import type { PoolPlan as _gpumesh_v1_PoolPlan, PoolPlan__Output as _gpumesh_v1_PoolPlan__Output } from '../../gpumesh/v1/PoolPlan.ts';

export interface ChangePoolRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  'pool'?: (string);
  /**
   * Absent fields stay as they are.
   */
  'change'?: (_gpumesh_v1_PoolPlan | null);
}

export interface ChangePoolRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  'pool': (string);
  /**
   * Absent fields stay as they are.
   */
  'change': (_gpumesh_v1_PoolPlan__Output | null);
}
