// Original file: proto/gpumesh/v1/jobs.proto

import type { Long } from '@grpc/proto-loader';

/**
 * The ranks on a lost node are frozen, and the mesh waits for that node.
 */
export interface JobPause {
  'sinceMs'?: (number | string | Long);
  /**
   * When the mesh stops waiting. Time without a quorum postpones it.
   */
  'untilMs'?: (number | string | Long);
  /**
   * At most 20.
   */
  'nodes'?: (string)[];
}

/**
 * The ranks on a lost node are frozen, and the mesh waits for that node.
 */
export interface JobPause__Output {
  'sinceMs': (number);
  /**
   * When the mesh stops waiting. Time without a quorum postpones it.
   */
  'untilMs': (number);
  /**
   * At most 20.
   */
  'nodes': (string)[];
}
