// Original file: proto/gpumesh/v1/sessions.proto

import type { Long } from '@grpc/proto-loader';

export interface RenewalAccepted {
  'sequence'?: (number | string | Long);
  /**
   * The leader's wall clock (Unix ms). A node compares it with its own, to report a wrong clock.
   */
  'nowMs'?: (number | string | Long);
}

export interface RenewalAccepted__Output {
  'sequence': (number);
  /**
   * The leader's wall clock (Unix ms). A node compares it with its own, to report a wrong clock.
   */
  'nowMs': (number);
}
