// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface ListJobFilesRequest {
  'jobId'?: (number | string | Long);
  /**
   * 0 for the newest.
   */
  'attempt'?: (number);
  /**
   * List the newest replicated checkpoint instead, as one tree.
   */
  'checkpoint'?: (boolean);
  /**
   * With `checkpoint`: the one of this name instead, for an export.
   */
  'checkpointName'?: (string);
  '_checkpointName'?: "checkpointName";
}

export interface ListJobFilesRequest__Output {
  'jobId': (number);
  /**
   * 0 for the newest.
   */
  'attempt': (number);
  /**
   * List the newest replicated checkpoint instead, as one tree.
   */
  'checkpoint': (boolean);
  /**
   * With `checkpoint`: the one of this name instead, for an export.
   */
  'checkpointName'?: (string);
  '_checkpointName'?: "checkpointName";
}
