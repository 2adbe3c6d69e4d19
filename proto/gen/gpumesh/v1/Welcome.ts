// Original file: proto/gpumesh/v1/sessions.proto

import type { Long } from '@grpc/proto-loader';

export interface Welcome {
  'session'?: (number | string | Long);
  'term'?: (number | string | Long);
  /**
   * How long a rank may run after the newest accepted renewal was sent.
   */
  'leaseMs'?: (number | string | Long);
  /**
   * Rises with each restore or recovery, which a session may outlast. The node then reports what it holds.
   */
  'recoveryEpoch'?: (number | string | Long);
}

export interface Welcome__Output {
  'session': (number);
  'term': (number);
  /**
   * How long a rank may run after the newest accepted renewal was sent.
   */
  'leaseMs': (number);
  /**
   * Rises with each restore or recovery, which a session may outlast. The node then reports what it holds.
   */
  'recoveryEpoch': (number);
}
