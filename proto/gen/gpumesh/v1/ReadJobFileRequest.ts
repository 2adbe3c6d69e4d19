// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface ReadJobFileRequest {
  'jobId'?: (number | string | Long);
  /**
   * 0 for the newest.
   */
  'attempt'?: (number);
  'node'?: (string);
  /**
   * As listed.
   */
  'path'?: (string);
  'offset'?: (number | string | Long);
  /**
   * As listed, for a file of a checkpoint. `attempt` and `node` do not count then.
   */
  'checkpoint'?: (string);
}

export interface ReadJobFileRequest__Output {
  'jobId': (number);
  /**
   * 0 for the newest.
   */
  'attempt': (number);
  'node': (string);
  /**
   * As listed.
   */
  'path': (string);
  'offset': (number);
  /**
   * As listed, for a file of a checkpoint. `attempt` and `node` do not count then.
   */
  'checkpoint': (string);
}
