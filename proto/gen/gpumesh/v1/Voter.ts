// Original file: proto/gpumesh/v1/voters.proto

import type { Long } from '@grpc/proto-loader';

export interface Voter {
  'name'?: (string);
  'number'?: (number | string | Long);
  /**
   * voter or learner.
   */
  'role'?: (string);
  'leader'?: (boolean);
  /**
   * `automatic`, `preferred` or `barred`.
   */
  'wish'?: (string);
  'failureDomain'?: (string);
  'spot'?: (boolean);
  /**
   * As in Node.
   */
  'state'?: (string);
  /**
   * Up to this index, its log is known to equal the leader's.
   */
  'match'?: (number | string | Long);
  /**
   * How many entries it lacks.
   */
  'behind'?: (number | string | Long);
  /**
   * How long it has been silent; -1 if it has sent nothing since this daemon started.
   */
  'silentMs'?: (number | string | Long);
}

export interface Voter__Output {
  'name': (string);
  'number': (number);
  /**
   * voter or learner.
   */
  'role': (string);
  'leader': (boolean);
  /**
   * `automatic`, `preferred` or `barred`.
   */
  'wish': (string);
  'failureDomain': (string);
  'spot': (boolean);
  /**
   * As in Node.
   */
  'state': (string);
  /**
   * Up to this index, its log is known to equal the leader's.
   */
  'match': (number);
  /**
   * How many entries it lacks.
   */
  'behind': (number);
  /**
   * How long it has been silent; -1 if it has sent nothing since this daemon started.
   */
  'silentMs': (number);
}
