// Original file: proto/gpumesh/v1/jobs.proto

import type { Long } from '@grpc/proto-loader';

/**
 * One of the programs of a job.
 */
export interface JobComponent {
  'name'?: (string);
  /**
   * As users write it: `12+gen`.
   */
  'label'?: (string);
  /**
   * The number for GetJob, logs, files and tunnels. The main component has that of the job.
   */
  'id'?: (number | string | Long);
  /**
   * The number of the job.
   */
  'mainId'?: (number | string | Long);
  /**
   * As in Job.
   */
  'pool'?: (string);
  'nodeCount'?: (number);
  'gpus'?: (number | string);
  /**
   * As in Job, or `ended` if its tasks have succeeded and the job still runs.
   */
  'state'?: (string);
  /**
   * The nodes of its newest attempt; empty while it is queued.
   */
  'nodes'?: (string)[];
  /**
   * host:port on its first node, and that $PORT; only while it has nodes.
   */
  'address'?: (string);
  'port'?: (number);
  /**
   * It has a readiness check.
   */
  'isServer'?: (boolean);
  /**
   * When the running server passed its check; 0 until then.
   */
  'readyAtMs'?: (number | string | Long);
  /**
   * As in Invocation.
   */
  'command'?: (string);
  '_gpus'?: "gpus";
}

/**
 * One of the programs of a job.
 */
export interface JobComponent__Output {
  'name': (string);
  /**
   * As users write it: `12+gen`.
   */
  'label': (string);
  /**
   * The number for GetJob, logs, files and tunnels. The main component has that of the job.
   */
  'id': (number);
  /**
   * The number of the job.
   */
  'mainId': (number);
  /**
   * As in Job.
   */
  'pool': (string);
  'nodeCount': (number);
  'gpus'?: (number);
  /**
   * As in Job, or `ended` if its tasks have succeeded and the job still runs.
   */
  'state': (string);
  /**
   * The nodes of its newest attempt; empty while it is queued.
   */
  'nodes': (string)[];
  /**
   * host:port on its first node, and that $PORT; only while it has nodes.
   */
  'address': (string);
  'port': (number);
  /**
   * It has a readiness check.
   */
  'isServer': (boolean);
  /**
   * When the running server passed its check; 0 until then.
   */
  'readyAtMs': (number);
  /**
   * As in Invocation.
   */
  'command': (string);
  '_gpus'?: "gpus";
}
