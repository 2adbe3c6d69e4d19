// Original file: proto/gpumesh/v1/users.proto

import type { Long } from '@grpc/proto-loader';

export interface Person {
  /**
   * A DNS label.
   */
  'name'?: (string);
  /**
   * reader, contributor, operator or owner.
   */
  'role'?: (string);
  'sinceMs'?: (number | string | Long);
  /**
   * The user who gave the access.
   */
  'addedBy'?: (string);
  /**
   * The only workspace that the role is for; empty for all.
   */
  'workspace'?: (string);
}

export interface Person__Output {
  /**
   * A DNS label.
   */
  'name': (string);
  /**
   * reader, contributor, operator or owner.
   */
  'role': (string);
  'sinceMs': (number);
  /**
   * The user who gave the access.
   */
  'addedBy': (string);
  /**
   * The only workspace that the role is for; empty for all.
   */
  'workspace': (string);
}
