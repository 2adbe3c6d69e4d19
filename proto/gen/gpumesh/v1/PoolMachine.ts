// Original file: proto/gpumesh/v1/pools.proto

import type { Long } from '@grpc/proto-loader';

export interface PoolMachine {
  /**
   * Also the name of its node.
   */
  'name'?: (string);
  'spot'?: (boolean);
  /**
   * asked, made, joined or unwanted; unrecorded if only the provider lists it.
   */
  'state'?: (string);
  'sinceMs'?: (number | string | Long);
  /**
   * Why it goes; empty while it is wanted.
   */
  'reason'?: (string);
  /**
   * Since when no job needs it; 0 while one does.
   */
  'idleSinceMs'?: (number | string | Long);
  /**
   * The name of its choice.
   */
  'choice'?: (string);
  /**
   * Why it stays without a job beyond its pool's idle time, what it costs, and how to end that.
   */
  'stays'?: (string);
  '_choice'?: "choice";
  '_stays'?: "stays";
}

export interface PoolMachine__Output {
  /**
   * Also the name of its node.
   */
  'name': (string);
  'spot': (boolean);
  /**
   * asked, made, joined or unwanted; unrecorded if only the provider lists it.
   */
  'state': (string);
  'sinceMs': (number);
  /**
   * Why it goes; empty while it is wanted.
   */
  'reason': (string);
  /**
   * Since when no job needs it; 0 while one does.
   */
  'idleSinceMs': (number);
  /**
   * The name of its choice.
   */
  'choice'?: (string);
  /**
   * Why it stays without a job beyond its pool's idle time, what it costs, and how to end that.
   */
  'stays'?: (string);
  '_choice'?: "choice";
  '_stays'?: "stays";
}
