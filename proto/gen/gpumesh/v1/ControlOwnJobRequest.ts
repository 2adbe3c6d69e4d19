// Original file: proto/gpumesh/v1/mesh.proto

import type { Long } from '@grpc/proto-loader';

export interface ControlOwnJobRequest {
  'jobId'?: (number | string | Long);
  'attempt'?: (number);
  /**
   * The attempt's token.
   */
  'token'?: (string);
  /**
   * `get`, `requeue`, `requeueHold` or `cancel`.
   */
  'action'?: (string);
}

export interface ControlOwnJobRequest__Output {
  'jobId': (number);
  'attempt': (number);
  /**
   * The attempt's token.
   */
  'token': (string);
  /**
   * `get`, `requeue`, `requeueHold` or `cancel`.
   */
  'action': (string);
}
