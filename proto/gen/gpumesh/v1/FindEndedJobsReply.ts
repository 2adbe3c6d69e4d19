// Original file: proto/gpumesh/v1/removal.proto

import type { Long } from '@grpc/proto-loader';

export interface FindEndedJobsReply {
  /**
   * Those that are not removed yet, with the members of arrays and the trials of sweeps.
   */
  'jobIds'?: (number | string | Long)[];
  /**
   * The user of each.
   */
  'users'?: (string)[];
}

export interface FindEndedJobsReply__Output {
  /**
   * Those that are not removed yet, with the members of arrays and the trials of sweeps.
   */
  'jobIds': (number)[];
  /**
   * The user of each.
   */
  'users': (string)[];
}
