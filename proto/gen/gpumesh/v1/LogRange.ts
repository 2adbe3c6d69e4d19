// Original file: proto/gpumesh/v1/artifacts.proto

import type { Long } from '@grpc/proto-loader';

export interface LogRange {
  /**
   * Such as `12.1/stdout.txt`. `12.1/.ended` says that the attempt's logs are complete.
   */
  'name'?: (string);
  'offset'?: (number | string | Long);
  /**
   * Empty to ask for the size of the copy.
   */
  'data'?: (Buffer | Uint8Array | string);
  /**
   * The bytes before the offset are dropped.
   */
  'afterGap'?: (boolean);
  'changedAtMs'?: (number | string | Long);
}

export interface LogRange__Output {
  /**
   * Such as `12.1/stdout.txt`. `12.1/.ended` says that the attempt's logs are complete.
   */
  'name': (string);
  'offset': (number);
  /**
   * Empty to ask for the size of the copy.
   */
  'data': (Buffer);
  /**
   * The bytes before the offset are dropped.
   */
  'afterGap': (boolean);
  'changedAtMs': (number);
}
