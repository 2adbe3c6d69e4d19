// Original file: proto/gpumesh/v1/api-tokens.proto

import type { Long } from '@grpc/proto-loader';

/**
 * With this a script may call the HTTPS port.
 */
export interface ApiToken {
  /**
   * Jobs that the script submits go by this name.
   */
  'name'?: (string);
  /**
   * As for a user.
   */
  'role'?: (string);
  'sinceMs'?: (number | string | Long);
  'expiresAtMs'?: (number | string | Long);
  'madeBy'?: (string);
  'workspace'?: (string);
}

/**
 * With this a script may call the HTTPS port.
 */
export interface ApiToken__Output {
  /**
   * Jobs that the script submits go by this name.
   */
  'name': (string);
  /**
   * As for a user.
   */
  'role': (string);
  'sinceMs': (number);
  'expiresAtMs': (number);
  'madeBy': (string);
  'workspace': (string);
}
