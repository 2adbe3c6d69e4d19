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
  /**
   * The existing account of the nodes that runs the user's jobs, if the user is mapped to one.
   */
  'account'?: (string);
  /**
   * The uid of the user's jobs, if they run under an account that the mesh has made.
   */
  'uid'?: (number | string | Long);
  '_account'?: "account";
  '_uid'?: "uid";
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
  /**
   * The existing account of the nodes that runs the user's jobs, if the user is mapped to one.
   */
  'account'?: (string);
  /**
   * The uid of the user's jobs, if they run under an account that the mesh has made.
   */
  'uid'?: (number);
  '_account'?: "account";
  '_uid'?: "uid";
}
