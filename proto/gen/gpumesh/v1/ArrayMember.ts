// Original file: proto/gpumesh/v1/jobs.proto

import type { Long } from '@grpc/proto-loader';

export interface ArrayMember {
  'arrayId'?: (number | string | Long);
  'index'?: (number);
}

export interface ArrayMember__Output {
  'arrayId': (number);
  'index': (number);
}
