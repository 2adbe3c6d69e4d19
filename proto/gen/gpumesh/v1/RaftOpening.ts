// Original file: proto/gpumesh/v1/raft.proto

import type { Long } from '@grpc/proto-loader';

export interface RaftOpening {
  /**
   * 16 hexadecimal digits.
   */
  'name'?: (string);
  /**
   * The newest synced batch that this opening found in the store.
   */
  'foundBatch'?: (number | string | Long);
}

export interface RaftOpening__Output {
  /**
   * 16 hexadecimal digits.
   */
  'name': (string);
  /**
   * The newest synced batch that this opening found in the store.
   */
  'foundBatch': (number);
}
