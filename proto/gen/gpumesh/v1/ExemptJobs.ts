// Original file: proto/gpumesh/v1/pools.proto

import type { Long } from '@grpc/proto-loader';

export interface ExemptJobs {
  /**
   * Empty for jobs of a hidden workspace.
   */
  'user'?: (string);
  /**
   * For example `has a deadline`.
   */
  'reason'?: (string);
  'gpus'?: (number | string);
  /**
   * How many jobs they are, and up to three of their numbers.
   */
  'jobs'?: (number);
  'jobIds'?: (number | string | Long)[];
}

export interface ExemptJobs__Output {
  /**
   * Empty for jobs of a hidden workspace.
   */
  'user': (string);
  /**
   * For example `has a deadline`.
   */
  'reason': (string);
  'gpus': (number);
  /**
   * How many jobs they are, and up to three of their numbers.
   */
  'jobs': (number);
  'jobIds': (number)[];
}
