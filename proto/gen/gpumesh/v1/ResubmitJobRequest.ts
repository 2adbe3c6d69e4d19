// Original file: proto/gpumesh/v1/submit.proto

import type { Long } from '@grpc/proto-loader';

export interface ResubmitJobRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  'jobId'?: (number | string | Long);
}

export interface ResubmitJobRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  'jobId': (number);
}
