// Original file: proto/gpumesh/v1/job-folders.proto

import type { Long } from '@grpc/proto-loader';

export interface AwaitCheckpointRequest {
  'jobId'?: (number | string | Long);
  /**
   * The number of the last save that the caller has taken, or 0 for none. Absent for the job's newest.
   */
  'after'?: (number);
  '_after'?: "after";
}

export interface AwaitCheckpointRequest__Output {
  'jobId': (number);
  /**
   * The number of the last save that the caller has taken, or 0 for none. Absent for the job's newest.
   */
  'after'?: (number);
  '_after'?: "after";
}
