// Original file: proto/gpumesh/v1/artifacts.proto

import type { Long } from '@grpc/proto-loader';

export interface DeletionVerdict {
  'id'?: (string);
  'kind'?: (string);
  'ageMs'?: (number | string | Long);
  'generation'?: (number);
}

export interface DeletionVerdict__Output {
  'id': (string);
  'kind': (string);
  'ageMs': (number);
  'generation': (number);
}
