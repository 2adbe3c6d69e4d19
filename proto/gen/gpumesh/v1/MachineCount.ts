// Original file: proto/gpumesh/v1/history.proto

import type { Long } from '@grpc/proto-loader';

export interface MachineCount {
  'atMs'?: (number | string | Long);
  'dedicated'?: (number);
  'spot'?: (number);
}

export interface MachineCount__Output {
  'atMs': (number);
  'dedicated': (number);
  'spot': (number);
}
