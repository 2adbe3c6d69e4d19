// Original file: proto/gpumesh/v1/submit.proto

import type { Long } from '@grpc/proto-loader';

export interface ResumeJobRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  'jobId'?: (number | string | Long);
  /**
   * Replaces the job's `resumeArgs`.
   */
  'resumeArgs'?: (string);
}

export interface ResumeJobRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  'jobId': (number);
  /**
   * Replaces the job's `resumeArgs`.
   */
  'resumeArgs': (string);
}
