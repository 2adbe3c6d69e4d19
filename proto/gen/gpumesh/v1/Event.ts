// Original file: proto/gpumesh/v1/events.proto

import type { Long } from '@grpc/proto-loader';

export interface Event {
  /**
   * Two numbers with a dot between them, which grow.
   */
  'id'?: (string);
  'atMs'?: (number | string | Long);
  /**
   * job.submitted, starting, running, requeued, succeeded, failed or cancelled; node.joined, ready, preparing, draining,
   * unhealthy, lost or removed; pool.machine or trouble; mesh.leader.
   */
  'kind'?: (string);
  /**
   * The job, the nodes (at most 100), the pool and the job's user, as far as it is about them.
   */
  'jobId'?: (number | string | Long);
  'nodes'?: (string)[];
  'pool'?: (string);
  'user'?: (string);
  /**
   * One line for users.
   */
  'text'?: (string);
}

export interface Event__Output {
  /**
   * Two numbers with a dot between them, which grow.
   */
  'id': (string);
  'atMs': (number);
  /**
   * job.submitted, starting, running, requeued, succeeded, failed or cancelled; node.joined, ready, preparing, draining,
   * unhealthy, lost or removed; pool.machine or trouble; mesh.leader.
   */
  'kind': (string);
  /**
   * The job, the nodes (at most 100), the pool and the job's user, as far as it is about them.
   */
  'jobId': (number);
  'nodes': (string)[];
  'pool': (string);
  'user': (string);
  /**
   * One line for users.
   */
  'text': (string);
}
