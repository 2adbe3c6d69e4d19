// Original file: proto/gpumesh/v1/artifacts.proto

import type { Long } from '@grpc/proto-loader';

export interface DeletionCandidate {
  'kind'?: (string);
  'id'?: (string);
  'usedAtMs'?: (number | string | Long);
  'isUrgent'?: (boolean);
}

export interface DeletionCandidate__Output {
  'kind': (string);
  'id': (string);
  'usedAtMs': (number);
  'isUrgent': (boolean);
}
