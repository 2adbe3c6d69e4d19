// Original file: proto/gpumesh/v1/secrets.proto

import type { Long } from '@grpc/proto-loader';

export interface KeptSecret {
  'name'?: (string);
  'setBy'?: (string);
  'setAtMs'?: (number | string | Long);
  /**
   * Whose it is; empty if it is everybody's.
   */
  'workspace'?: (string);
  /**
   * `shared`, `personal` for the caller's own, or `provider` for a cloud provider's key, which no job gets.
   */
  'kind'?: (string);
}

export interface KeptSecret__Output {
  'name': (string);
  'setBy': (string);
  'setAtMs': (number);
  /**
   * Whose it is; empty if it is everybody's.
   */
  'workspace': (string);
  /**
   * `shared`, `personal` for the caller's own, or `provider` for a cloud provider's key, which no job gets.
   */
  'kind': (string);
}
