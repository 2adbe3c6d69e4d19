// Original file: proto/gpumesh/v1/history.proto

import type { Long } from '@grpc/proto-loader';

export interface GetGpuHistoryRequest {
  /**
   * At most 200.
   */
  'nodes'?: (string)[];
  'sinceMs'?: (number | string | Long);
}

export interface GetGpuHistoryRequest__Output {
  /**
   * At most 200.
   */
  'nodes': (string)[];
  'sinceMs': (number);
}
