// Original file: proto/gpumesh/v1/api-tokens.proto

import type { Long } from '@grpc/proto-loader';

export interface CreateApiTokenRequest {
  'requestId'?: (string);
  /**
   * A DNS label.
   */
  'name'?: (string);
  'role'?: (string);
  /**
   * How long it is valid; 0 for 90 days, at most 366.
   */
  'validMs'?: (number | string | Long);
  /**
   * The only workspace that the role is for; empty for all.
   */
  'workspace'?: (string);
  /**
   * The reply's token is only good for OpenLink, within a day.
   */
  'asLink'?: (boolean);
  /**
   * The token acts as the caller, and is listed as CALLER/NAME. Tokens of callers who are no owners always do. An empty role
   * means the caller's. With an empty name, the reply has the same token for as long as that is valid for 30 more days.
   */
  'personal'?: (boolean);
  '_personal'?: "personal";
}

export interface CreateApiTokenRequest__Output {
  'requestId': (string);
  /**
   * A DNS label.
   */
  'name': (string);
  'role': (string);
  /**
   * How long it is valid; 0 for 90 days, at most 366.
   */
  'validMs': (number);
  /**
   * The only workspace that the role is for; empty for all.
   */
  'workspace': (string);
  /**
   * The reply's token is only good for OpenLink, within a day.
   */
  'asLink': (boolean);
  /**
   * The token acts as the caller, and is listed as CALLER/NAME. Tokens of callers who are no owners always do. An empty role
   * means the caller's. With an empty name, the reply has the same token for as long as that is valid for 30 more days.
   */
  'personal'?: (boolean);
  '_personal'?: "personal";
}
