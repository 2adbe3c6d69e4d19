// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface TransferProgress {
  /**
   * Since the last message.
   */
  'bytes'?: (number | string | Long);
}

export interface TransferProgress__Output {
  /**
   * Since the last message.
   */
  'bytes': (number);
}
