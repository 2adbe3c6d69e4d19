// Original file: proto/gpumesh/v1/removal.proto

import type { Long } from '@grpc/proto-loader';

/**
 * The disk space that ended jobs take on a node.
 */
export interface Leftovers {
  'jobs'?: (number);
  'bytes'?: (number | string | Long);
  /**
   * How much of it are output texts.
   */
  'outputBytes'?: (number | string | Long);
  /**
   * The bytes of the largest jobs, running ones included, by job number.
   */
  'largest'?: ({[key: string]: number | string | Long});
  /**
   * A folder on that disk, and its free bytes.
   */
  'folder'?: (string);
  'freeBytes'?: (number | string | Long);
}

/**
 * The disk space that ended jobs take on a node.
 */
export interface Leftovers__Output {
  'jobs': (number);
  'bytes': (number);
  /**
   * How much of it are output texts.
   */
  'outputBytes': (number);
  /**
   * The bytes of the largest jobs, running ones included, by job number.
   */
  'largest': ({[key: string]: number});
  /**
   * A folder on that disk, and its free bytes.
   */
  'folder': (string);
  'freeBytes': (number);
}
