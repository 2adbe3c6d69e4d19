// Original file: proto/gpumesh/v1/removal.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Between daemons: what this node has of these jobs.
 */
export interface HeldJobsRequest {
  'jobIds'?: (number | string | Long)[];
  'onlyCount'?: (boolean);
  /**
   * The leader's term. A node does not obey a leader that was replaced.
   */
  'term'?: (number | string | Long);
  /**
   * The checkpoints of those jobs that the node holds.
   */
  'trees'?: (string)[];
}

/**
 * Between daemons: what this node has of these jobs.
 */
export interface HeldJobsRequest__Output {
  'jobIds': (number)[];
  'onlyCount': (boolean);
  /**
   * The leader's term. A node does not obey a leader that was replaced.
   */
  'term': (number);
  /**
   * The checkpoints of those jobs that the node holds.
   */
  'trees': (string)[];
}
