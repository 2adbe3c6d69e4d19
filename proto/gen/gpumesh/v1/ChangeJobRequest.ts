// Original file: proto/gpumesh/v1/jobs.proto

import type { Long } from '@grpc/proto-loader';

export interface ChangeJobRequest {
  /**
   * A job, an array task, an array or a sweep.
   */
  'jobId'?: (number | string | Long);
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  /**
   * `hold` or `release`.
   */
  'action'?: (string);
}

export interface ChangeJobRequest__Output {
  /**
   * A job, an array task, an array or a sweep.
   */
  'jobId': (number);
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  /**
   * `hold` or `release`.
   */
  'action': (string);
}
