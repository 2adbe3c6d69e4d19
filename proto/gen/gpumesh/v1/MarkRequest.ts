// Original file: proto/gpumesh/v1/checkpoints.proto

import type { Long } from '@grpc/proto-loader';

export interface MarkRequest {
  'jobId'?: (number | string | Long);
  'attempt'?: (number);
  /**
   * The same in all calls for one stop, so that a late thaw does not end the freeze of the next stop.
   */
  'stopId'?: (string);
}

export interface MarkRequest__Output {
  'jobId': (number);
  'attempt': (number);
  /**
   * The same in all calls for one stop, so that a late thaw does not end the freeze of the next stop.
   */
  'stopId': (string);
}
