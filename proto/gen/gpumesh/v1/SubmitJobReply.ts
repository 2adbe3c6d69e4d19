// Original file: proto/gpumesh/v1/submit.proto

import type { Fault as _gpumesh_v1_Fault, Fault__Output as _gpumesh_v1_Fault__Output } from '../../gpumesh/v1/Fault.ts';
import type { Long } from '@grpc/proto-loader';

export interface SubmitJobReply {
  /**
   * The number of the job or array; 0 if there are faults.
   */
  'jobId'?: (number | string | Long);
  /**
   * All faults of the job. If there are any, nothing was queued.
   */
  'faults'?: (_gpumesh_v1_Fault)[];
  /**
   * For a sweep: how long ago it was submitted. If that is longer than this call took, an earlier call created it.
   */
  'ageMs'?: (number | string | Long);
  /**
   * Set if the job's bucket could not be checked, or its pool's default export does not apply.
   */
  'warning'?: (string);
  '_warning'?: "warning";
}

export interface SubmitJobReply__Output {
  /**
   * The number of the job or array; 0 if there are faults.
   */
  'jobId': (number);
  /**
   * All faults of the job. If there are any, nothing was queued.
   */
  'faults': (_gpumesh_v1_Fault__Output)[];
  /**
   * For a sweep: how long ago it was submitted. If that is longer than this call took, an earlier call created it.
   */
  'ageMs': (number);
  /**
   * Set if the job's bucket could not be checked, or its pool's default export does not apply.
   */
  'warning'?: (string);
  '_warning'?: "warning";
}
