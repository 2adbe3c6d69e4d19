// Original file: proto/gpumesh/v1/submit.proto

import type { Long } from '@grpc/proto-loader';

export interface ResubmitJobRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  'jobId'?: (number | string | Long);
  /**
   * The job is an array, and the new array has only the indexes of its failed tasks.
   */
  'failed'?: (boolean);
  '_failed'?: "failed";
}

export interface ResubmitJobRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  'jobId': (number);
  /**
   * The job is an array, and the new array has only the indexes of its failed tasks.
   */
  'failed'?: (boolean);
  '_failed'?: "failed";
}
