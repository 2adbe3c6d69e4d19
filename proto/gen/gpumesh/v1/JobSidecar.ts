// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface JobSidecar {
  'id'?: (number | string | Long);
  'name'?: (string);
}

export interface JobSidecar__Output {
  'id': (number);
  'name': (string);
}
