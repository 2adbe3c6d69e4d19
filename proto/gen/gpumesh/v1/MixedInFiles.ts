// Original file: proto/gpumesh/v1/job-folders.proto

import type { Long } from '@grpc/proto-loader';

export interface MixedInFiles {
  'count'?: (number | string | Long);
  /**
   * The jobs, arrays and sweeps that wrote them.
   */
  'jobs'?: (number | string | Long)[];
}

export interface MixedInFiles__Output {
  'count': (number);
  /**
   * The jobs, arrays and sweeps that wrote them.
   */
  'jobs': (number)[];
}
