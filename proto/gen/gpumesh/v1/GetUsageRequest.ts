// Original file: proto/gpumesh/v1/usage.proto

import type { Long } from '@grpc/proto-loader';

export interface GetUsageRequest {
  /**
   * The keys to group by, in this order: user, workspace, pool, name, day, week or month. Empty for one sum.
   */
  'by'?: (string)[];
  /**
   * Only jobs that ended on this day (UTC) or later, or have not ended.
   */
  'sinceMs'?: (number | string | Long);
}

export interface GetUsageRequest__Output {
  /**
   * The keys to group by, in this order: user, workspace, pool, name, day, week or month. Empty for one sum.
   */
  'by': (string)[];
  /**
   * Only jobs that ended on this day (UTC) or later, or have not ended.
   */
  'sinceMs': (number);
}
