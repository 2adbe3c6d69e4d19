// Original file: proto/gpumesh/v1/artifacts.proto

import type { Long } from '@grpc/proto-loader';

export interface AppendLogsReply {
  /**
   * Of the copy of each range's log.
   */
  'sizes'?: (number | string | Long)[];
}

export interface AppendLogsReply__Output {
  /**
   * Of the copy of each range's log.
   */
  'sizes': (number)[];
}
