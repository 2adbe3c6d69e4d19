// Original file: proto/gpumesh/v1/overview.proto

import type { Long } from '@grpc/proto-loader';

/**
 * A running job that holds GPUs and has done nothing for long: no output, CPU or GPU use on any of its nodes.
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
 * A running job that holds GPUs and has done nothing for long: no output, CPU or GPU use on any of its nodes.
 */
export interface IdleJob__Output {
  'jobId': (number);
  'name': (string);
  'user': (string);
  'pool': (string);
  'gpus': (number);
  'sinceMs': (number);
}
