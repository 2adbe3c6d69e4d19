// Original file: proto/gpumesh/v1/orders.proto

import type { Fence as _gpumesh_v1_Fence, Fence__Output as _gpumesh_v1_Fence__Output } from '../../gpumesh/v1/Fence.ts';
import type { Secrets as _gpumesh_v1_Secrets, Secrets__Output as _gpumesh_v1_Secrets__Output } from '../../gpumesh/v1/Secrets.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * Starts the ranks, or resumes them if they are paused.
 */
export interface StartOrder {
  'term'?: (number | string | Long);
  'jobId'?: (number | string | Long);
  'attempt'?: (number);
  'fence'?: (_gpumesh_v1_Fence | null);
  /**
   * NetworkInterface[], one for each part, through which the ranks talk. If empty, those of the assignment are used.
   */
  'interfacesJson'?: (string);
  'secrets'?: (_gpumesh_v1_Secrets | null);
}

/**
 * Starts the ranks, or resumes them if they are paused.
 */
export interface StartOrder__Output {
  'term': (number);
  'jobId': (number);
  'attempt': (number);
  'fence': (_gpumesh_v1_Fence__Output | null);
  /**
   * NetworkInterface[], one for each part, through which the ranks talk. If empty, those of the assignment are used.
   */
  'interfacesJson': (string);
  'secrets': (_gpumesh_v1_Secrets__Output | null);
}
