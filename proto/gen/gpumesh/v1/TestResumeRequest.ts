// Original file: proto/gpumesh/v1/resume-tests.proto

import type { Long } from '@grpc/proto-loader';

export interface TestResumeRequest {
  /**
   * A job or an array task.
   */
  'jobId'?: (number | string | Long);
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  /**
   * The running attempt, from ResumeTestPlan.
   */
  'attempt'?: (number);
}

export interface TestResumeRequest__Output {
  /**
   * A job or an array task.
   */
  'jobId': (number);
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  /**
   * The running attempt, from ResumeTestPlan.
   */
  'attempt': (number);
}
