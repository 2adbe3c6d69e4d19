// Original file: proto/gpumesh/v1/scaling-plans.proto

import type { SubmitJobRequest as _gpumesh_v1_SubmitJobRequest, SubmitJobRequest__Output as _gpumesh_v1_SubmitJobRequest__Output } from '../../gpumesh/v1/SubmitJobRequest.ts';

export interface PlanPoolRequest {
  'pool'?: (string);
  /**
   * Absent, or a job that is supposed to be queued too.
   */
  'job'?: (_gpumesh_v1_SubmitJobRequest | null);
}

export interface PlanPoolRequest__Output {
  'pool': (string);
  /**
   * Absent, or a job that is supposed to be queued too.
   */
  'job': (_gpumesh_v1_SubmitJobRequest__Output | null);
}
