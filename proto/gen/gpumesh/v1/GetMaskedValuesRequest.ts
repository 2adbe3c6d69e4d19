// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface GetMaskedValuesRequest {
  'jobId'?: (number | string | Long);
}

export interface GetMaskedValuesRequest__Output {
  'jobId': (number);
}
