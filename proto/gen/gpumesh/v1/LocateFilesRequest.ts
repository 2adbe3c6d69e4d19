// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface LocateFilesRequest {
  'jobId'?: (number | string | Long);
}

export interface LocateFilesRequest__Output {
  'jobId': (number);
}
