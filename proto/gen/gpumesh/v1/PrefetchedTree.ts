// Original file: proto/gpumesh/v1/prefetch.proto

import type { Long } from '@grpc/proto-loader';

export interface PrefetchedTree {
  'id'?: (string);
  'bytes'?: (number | string | Long);
  /**
   * The nodes that have it.
   */
  'nodes'?: (string)[];
}

export interface PrefetchedTree__Output {
  'id': (string);
  'bytes': (number);
  /**
   * The nodes that have it.
   */
  'nodes': (string)[];
}
