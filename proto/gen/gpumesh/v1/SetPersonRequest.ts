// Original file: proto/gpumesh/v1/users.proto

import type { Long } from '@grpc/proto-loader';

export interface SetPersonRequest {
  'requestId'?: (string);
  'name'?: (string);
  /**
   * Empty to keep the present one; a new user is then a contributor.
   */
  'role'?: (string);
  /**
   * Make a token with which the user can log in on one more machine.
   */
  'login'?: (boolean);
  /**
   * How long that token is valid; 0 for one day, at most 7.
   */
  'validMs'?: (number | string | Long);
  /**
   * The only workspace that the role is for; empty for all. Absent to keep the present one; a new user then has all.
   */
  'workspace'?: (string);
  /**
   * An existing account of the nodes for the user's jobs; empty to end the mapping. Absent to keep the present one.
   */
  'account'?: (string);
  /**
   * Accept a system account as `account`, other than root.
   */
  'allowSystemAccount'?: (boolean);
  '_workspace'?: "workspace";
  '_account'?: "account";
  '_allowSystemAccount'?: "allowSystemAccount";
}

export interface SetPersonRequest__Output {
  'requestId': (string);
  'name': (string);
  /**
   * Empty to keep the present one; a new user is then a contributor.
   */
  'role': (string);
  /**
   * Make a token with which the user can log in on one more machine.
   */
  'login': (boolean);
  /**
   * How long that token is valid; 0 for one day, at most 7.
   */
  'validMs': (number);
  /**
   * The only workspace that the role is for; empty for all. Absent to keep the present one; a new user then has all.
   */
  'workspace'?: (string);
  /**
   * An existing account of the nodes for the user's jobs; empty to end the mapping. Absent to keep the present one.
   */
  'account'?: (string);
  /**
   * Accept a system account as `account`, other than root.
   */
  'allowSystemAccount'?: (boolean);
  '_workspace'?: "workspace";
  '_account'?: "account";
  '_allowSystemAccount'?: "allowSystemAccount";
}
