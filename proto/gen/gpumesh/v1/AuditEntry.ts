// Original file: proto/gpumesh/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface AuditEntry {
  'atMs'?: (number | string | Long);
  /**
   * Empty if nobody is known by what the caller showed.
   */
  'user'?: (string);
  /**
   * The caller's address.
   */
  'from'?: (string);
  /**
   * The name of the call in api.proto, or method and path of Batch AI's API.
   */
  'call'?: (string);
  /**
   * The object of the call, such as `job 12`.
   */
  'subject'?: (string);
  /**
   * Why the mesh did not do it; empty if it did.
   */
  'refusal'?: (string);
  /**
   * The node whose daemon was called.
   */
  'node'?: (string);
}

export interface AuditEntry__Output {
  'atMs': (number);
  /**
   * Empty if nobody is known by what the caller showed.
   */
  'user': (string);
  /**
   * The caller's address.
   */
  'from': (string);
  /**
   * The name of the call in api.proto, or method and path of Batch AI's API.
   */
  'call': (string);
  /**
   * The object of the call, such as `job 12`.
   */
  'subject': (string);
  /**
   * Why the mesh did not do it; empty if it did.
   */
  'refusal': (string);
  /**
   * The node whose daemon was called.
   */
  'node': (string);
}
