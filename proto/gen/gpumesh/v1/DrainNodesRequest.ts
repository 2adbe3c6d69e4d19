// Original file: proto/gpumesh/v1/drain.proto

import type { Long } from '@grpc/proto-loader';

export interface DrainNodesRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  /**
   * 1 to 1000.
   */
  'nodes'?: (string)[];
  /**
   * At most 500 characters. If empty, the previous reason stays.
   */
  'reason'?: (string);
  /**
   * Jobs that still run there after this time are moved to other nodes: 1 for at once, at most 2592000000 (30 days). 0
   * lets them finish.
   */
  'deadlineAfterMs'?: (number | string | Long);
  /**
   * Drains all nodes of this pool instead. The mesh makes no machines for it, and takes away those that no job uses.
   * A node keeps its own drain, and the reply has a remark for it.
   */
  'pool'?: (string);
}

export interface DrainNodesRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  /**
   * 1 to 1000.
   */
  'nodes': (string)[];
  /**
   * At most 500 characters. If empty, the previous reason stays.
   */
  'reason': (string);
  /**
   * Jobs that still run there after this time are moved to other nodes: 1 for at once, at most 2592000000 (30 days). 0
   * lets them finish.
   */
  'deadlineAfterMs': (number);
  /**
   * Drains all nodes of this pool instead. The mesh makes no machines for it, and takes away those that no job uses.
   * A node keeps its own drain, and the reply has a remark for it.
   */
  'pool': (string);
}
