// Original file: proto/gpumesh/v1/overview.proto

import type { Long } from '@grpc/proto-loader';

/**
 * A running job that has done nothing for long: no output, checkpoint or computation on any of its nodes.
 */
export interface IdleJob {
  'jobId'?: (number | string | Long);
  'name'?: (string);
  'user'?: (string);
  'pool'?: (string);
  'gpus'?: (number | string);
  'sinceMs'?: (number | string | Long);
}

/**
 * A running job that has done nothing for long: no output, checkpoint or computation on any of its nodes.
 */
export interface IdleJob__Output {
  'jobId': (number);
  'name': (string);
  'user': (string);
  'pool': (string);
  'gpus': (number);
  'sinceMs': (number);
}
