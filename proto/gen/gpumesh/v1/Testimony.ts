// Original file: proto/gpumesh/v1/witnesses.proto

import type { Long } from '@grpc/proto-loader';

export interface Testimony {
  /**
   * One value for each node, in the order of the request. A witness counts its own start as an answer to all nodes.
   */
  'silentMs'?: (number | string | Long)[];
}

export interface Testimony__Output {
  /**
   * One value for each node, in the order of the request. A witness counts its own start as an answer to all nodes.
   */
  'silentMs': (number)[];
}
