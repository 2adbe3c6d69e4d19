// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface GetMaskedValuesRequest {
  'jobId'?: (number | string | Long);
  /**
   * The job that takes its files as inputs; 0 for none.
   */
  'readerJobId'?: (number | string | Long);
}

export interface GetMaskedValuesRequest__Output {
  'jobId': (number);
  /**
   * The job that takes its files as inputs; 0 for none.
   */
  'readerJobId': (number);
}
