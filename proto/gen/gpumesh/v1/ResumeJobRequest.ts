// Original file: proto/gpumesh/v1/submit.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Not an option of ResubmitJobRequest: an older daemon would drop that, and the job would start from scratch.
 */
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

/**
 * Not an option of ResubmitJobRequest: an older daemon would drop that, and the job would start from scratch.
 */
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
