// Original file: proto/gpumesh/v1/storage.proto

import type { Long } from '@grpc/proto-loader';

export interface StorageUse {
  'name'?: (string);
  'copies'?: (number);
  'bytes'?: (number | string | Long);
}

export interface StorageUse__Output {
  'name': (string);
  'copies': (number);
  'bytes': (number);
}
