// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface ReadJobUploadRequest {
  'jobId'?: (number | string | Long);
  /**
   * The name of an uploaded folder among the job's `data`; empty for its code.
   */
  'data'?: (string);
  /**
   * In the tar file.
   */
  'offset'?: (number | string | Long);
}

export interface ReadJobUploadRequest__Output {
  'jobId': (number);
  /**
   * The name of an uploaded folder among the job's `data`; empty for its code.
   */
  'data': (string);
  /**
   * In the tar file.
   */
  'offset': (number);
}
