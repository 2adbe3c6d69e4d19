// Original file: proto/gpumesh/v1/removal.proto

import type { Long } from '@grpc/proto-loader';

export interface SettledJobsReply {
  /**
   * Those that were removed.
   */
  'removed'?: (number | string | Long)[];
  /**
   * Those that have ended and were not removed, unless another job still needs them as its inputs.
   */
  'ended'?: (number | string | Long)[];
  /**
   * The leader's term.
   */
  'term'?: (number | string | Long);
}

export interface SettledJobsReply__Output {
  /**
   * Those that were removed.
   */
  'removed': (number)[];
  /**
   * Those that have ended and were not removed, unless another job still needs them as its inputs.
   */
  'ended': (number)[];
  /**
   * The leader's term.
   */
  'term': (number);
}
