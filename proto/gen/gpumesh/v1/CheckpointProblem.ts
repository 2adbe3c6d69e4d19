// Original file: proto/gpumesh/v1/storage.proto

import type { Long } from '@grpc/proto-loader';

export interface CheckpointProblem {
  'jobId'?: (number | string | Long);
  'problem'?: (string);
}

export interface CheckpointProblem__Output {
  'jobId': (number);
  'problem': (string);
}
