// Original file: proto/gpumesh/v1/history.proto

import type { Long } from '@grpc/proto-loader';

export interface Eviction {
  'atMs'?: (number | string | Long);
  'machine'?: (string);
}

export interface Eviction__Output {
  'atMs': (number);
  'machine': (string);
}
