// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface CopyResultsRequest {
  'jobId'?: (number | string | Long);
  'attempt'?: (number);
  /**
   * The node on which the job has written them.
   */
  'node'?: (string);
  /**
   * The node that gets the copy.
   */
  'to'?: (string);
}

export interface CopyResultsRequest__Output {
  'jobId': (number);
  'attempt': (number);
  /**
   * The node on which the job has written them.
   */
  'node': (string);
  /**
   * The node that gets the copy.
   */
  'to': (string);
}
