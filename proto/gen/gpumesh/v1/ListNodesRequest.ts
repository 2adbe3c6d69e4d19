// Original file: proto/gpumesh/v1/nodes.proto

import type { Long } from '@grpc/proto-loader';

export interface ListNodesRequest {
  /**
   * The cursor of the previous reply, for the next page; 0 for the first page.
   */
  'cursor'?: (number | string | Long);
  /**
   * Only this node; empty for all.
   */
  'name'?: (string);
  /**
   * Only the nodes of this pool; empty for all.
   */
  'pool'?: (string);
  /**
   * Only the nodes in this state.
   */
  'state'?: (string);
  '_state'?: "state";
}

export interface ListNodesRequest__Output {
  /**
   * The cursor of the previous reply, for the next page; 0 for the first page.
   */
  'cursor': (number);
  /**
   * Only this node; empty for all.
   */
  'name': (string);
  /**
   * Only the nodes of this pool; empty for all.
   */
  'pool': (string);
  /**
   * Only the nodes in this state.
   */
  'state'?: (string);
  '_state'?: "state";
}
