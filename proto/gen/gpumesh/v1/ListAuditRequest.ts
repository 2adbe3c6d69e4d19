// Original file: proto/gpumesh/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface ListAuditRequest {
  /**
   * Only entries of this user or token; empty for all.
   */
  'user'?: (string);
  /**
   * Only entries from this time on; 0 for all.
   */
  'sinceMs'?: (number | string | Long);
  /**
   * The most entries, the newest ones; 0 means 1000, which is also the most.
   */
  'limit'?: (number);
}

export interface ListAuditRequest__Output {
  /**
   * Only entries of this user or token; empty for all.
   */
  'user': (string);
  /**
   * Only entries from this time on; 0 for all.
   */
  'sinceMs': (number);
  /**
   * The most entries, the newest ones; 0 means 1000, which is also the most.
   */
  'limit': (number);
}
