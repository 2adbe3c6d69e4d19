// Original file: proto/gpumesh/v1/folders.proto

import type { Long } from '@grpc/proto-loader';

export interface SharedFolder {
  /**
   * The user of the called node who reads and writes; empty for the user of its daemon.
   */
  'user'?: (string);
  /**
   * The folder that the nodes of an attempt share, such as 12.1/shared, relative to the folder of all attempts. The called node waits
   * until its part of the attempt has made it. Empty for any other folder.
   */
  'shared'?: (string);
  /**
   * A UUID that the caller has chosen.
   */
  'session'?: (string);
  /**
   * An earlier call has begun that session.
   */
  'resume'?: (boolean);
  /**
   * The job that mounts it. A session without a connection ends with its job.
   */
  'job'?: (number | string | Long);
  /**
   * The messages go over a raw stream to the port of the called node.
   */
  'raw'?: (boolean);
  /**
   * The caller keeps so much of what it has read last, and the called node does not send that again.
   */
  'cacheBytes'?: (number | string | Long);
}

export interface SharedFolder__Output {
  /**
   * The user of the called node who reads and writes; empty for the user of its daemon.
   */
  'user': (string);
  /**
   * The folder that the nodes of an attempt share, such as 12.1/shared, relative to the folder of all attempts. The called node waits
   * until its part of the attempt has made it. Empty for any other folder.
   */
  'shared': (string);
  /**
   * A UUID that the caller has chosen.
   */
  'session': (string);
  /**
   * An earlier call has begun that session.
   */
  'resume': (boolean);
  /**
   * The job that mounts it. A session without a connection ends with its job.
   */
  'job': (number);
  /**
   * The messages go over a raw stream to the port of the called node.
   */
  'raw': (boolean);
  /**
   * The caller keeps so much of what it has read last, and the called node does not send that again.
   */
  'cacheBytes': (number);
}
