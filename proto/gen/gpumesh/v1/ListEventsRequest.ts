// Original file: proto/gpumesh/v1/events.proto

import type { Long } from '@grpc/proto-loader';

export interface ListEventsRequest {
  /**
   * Only events of this job, of the tasks of this array, or of this node or pool. 0 or empty for all.
   */
  'jobId'?: (number | string | Long);
  'node'?: (string);
  'pool'?: (string);
  /**
   * Only events from this time on; 0 for all.
   */
  'sinceMs'?: (number | string | Long);
  /**
   * Only events after the one with this id. To follow events, ask again with the reply's `newest`.
   */
  'after'?: (string);
  /**
   * The most events, the newest ones; at most 1000. 0 means 1000, and with `after` the oldest 1000.
   */
  'limit'?: (number);
  /**
   * Only events whose kind begins with this text, such as `node.`.
   */
  'kind'?: (string);
  '_kind'?: "kind";
}

export interface ListEventsRequest__Output {
  /**
   * Only events of this job, of the tasks of this array, or of this node or pool. 0 or empty for all.
   */
  'jobId': (number);
  'node': (string);
  'pool': (string);
  /**
   * Only events from this time on; 0 for all.
   */
  'sinceMs': (number);
  /**
   * Only events after the one with this id. To follow events, ask again with the reply's `newest`.
   */
  'after': (string);
  /**
   * The most events, the newest ones; at most 1000. 0 means 1000, and with `after` the oldest 1000.
   */
  'limit': (number);
  /**
   * Only events whose kind begins with this text, such as `node.`.
   */
  'kind'?: (string);
  '_kind'?: "kind";
}
