// Original file: proto/gpumesh/v1/directory.proto

import type { Long } from '@grpc/proto-loader';

export interface PersonOfMesh {
  'name'?: (string);
  /**
   * The credentials of this user carry it.
   */
  'number'?: (number | string | Long);
  /**
   * reader, contributor, operator or owner; empty for nothing at all any more.
   */
  'role'?: (string);
  /**
   * The only workspace that the role is for; empty for all.
   */
  'workspace'?: (string);
  /**
   * The account of the user's jobs, as NAME or NAME:UID; absent if each node decides.
   */
  'account'?: (string);
  /**
   * A removed user had this name, so credentials without a number are revoked.
   */
  'isNameReused'?: (boolean);
  '_account'?: "account";
  '_isNameReused'?: "isNameReused";
}

export interface PersonOfMesh__Output {
  'name': (string);
  /**
   * The credentials of this user carry it.
   */
  'number': (number);
  /**
   * reader, contributor, operator or owner; empty for nothing at all any more.
   */
  'role': (string);
  /**
   * The only workspace that the role is for; empty for all.
   */
  'workspace': (string);
  /**
   * The account of the user's jobs, as NAME or NAME:UID; absent if each node decides.
   */
  'account'?: (string);
  /**
   * A removed user had this name, so credentials without a number are revoked.
   */
  'isNameReused'?: (boolean);
  '_account'?: "account";
  '_isNameReused'?: "isNameReused";
}
