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
  /**
   * Leave out the uploaded files that the job has not changed. Only daemons set it, by the caller's rights.
   */
  'writtenOnly'?: (boolean);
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
  /**
   * Leave out the uploaded files that the job has not changed. Only daemons set it, by the caller's rights.
   */
  'writtenOnly': (boolean);
  '_checkpointName'?: "checkpointName";
}
