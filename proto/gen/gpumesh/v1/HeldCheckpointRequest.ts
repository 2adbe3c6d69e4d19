// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface HeldCheckpointRequest {
  /**
   * A `SavedStep`.
   */
  'checkpointJson'?: (string);
  /**
   * Only for reading.
   */
  'path'?: (string);
  'offset'?: (number | string | Long);
}

export interface HeldCheckpointRequest__Output {
  /**
   * A `SavedStep`.
   */
  'checkpointJson': (string);
  /**
   * Only for reading.
   */
  'path': (string);
  'offset': (number);
}
