// Original file: proto/gpumesh/v1/history.proto

import type { Long } from '@grpc/proto-loader';

export interface GetPoolHistoryRequest {
  'pool'?: (string);
  'sinceMs'?: (number | string | Long);
}

export interface GetPoolHistoryRequest__Output {
  'pool': (string);
  'sinceMs': (number);
}
