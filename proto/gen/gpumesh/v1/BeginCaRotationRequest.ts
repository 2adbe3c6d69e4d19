// Original file: proto/gpumesh/v1/ca-rotation.proto

import type { Long } from '@grpc/proto-loader';

export interface BeginCaRotationRequest {
  /**
   * One more than the number of the newest rotation. A request for a rotation that has begun changes nothing.
   */
  'number'?: (number | string | Long);
}

export interface BeginCaRotationRequest__Output {
  /**
   * One more than the number of the newest rotation. A request for a rotation that has begun changes nothing.
   */
  'number': (number);
}
