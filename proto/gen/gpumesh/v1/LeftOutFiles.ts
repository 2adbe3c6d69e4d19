// Original file: proto/gpumesh/v1/job-folders.proto

import type { Long } from '@grpc/proto-loader';

export interface LeftOutFiles {
  'count'?: (number | string | Long);
  /**
   * The first few.
   */
  'paths'?: (string)[];
}

export interface LeftOutFiles__Output {
  'count': (number);
  /**
   * The first few.
   */
  'paths': (string)[];
}
