// Original file: proto/gpumesh/v1/ca-rotation.proto

import type { Long } from '@grpc/proto-loader';

export interface FinishCaRotationRequest {
  /**
   * The number of the rotation.
   */
  'number'?: (number | string | Long);
  /**
   * Lock out everything that is pending. Still refused while a voter or a ready node is pending.
   */
  'force'?: (boolean);
}

export interface FinishCaRotationRequest__Output {
  /**
   * The number of the rotation.
   */
  'number': (number);
  /**
   * Lock out everything that is pending. Still refused while a voter or a ready node is pending.
   */
  'force': (boolean);
}
