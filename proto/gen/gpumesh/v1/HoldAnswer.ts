// Original file: proto/gpumesh/v1/witnesses.proto

import type { Long } from '@grpc/proto-loader';

export interface HoldAnswer {
  'sequence'?: (number | string | Long);
}

export interface HoldAnswer__Output {
  'sequence': (number);
}
