// Original file: proto/gpumesh/v1/folders.proto

import type { SharedFolder as _gpumesh_v1_SharedFolder, SharedFolder__Output as _gpumesh_v1_SharedFolder__Output } from '../../gpumesh/v1/SharedFolder.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * Bytes of the SSH File Transfer Protocol, for a folder of another node. The caller's first message has only `open`.
 */
export interface FolderBytes {
  'open'?: (_gpumesh_v1_SharedFolder | null);
  /**
   * Empty at the end of the session.
   */
  'data'?: (Buffer | Uint8Array | string);
  /**
   * Numbers the messages of a session in each direction, from 1.
   */
  'sequence'?: (number | string | Long);
  /**
   * The last `sequence` that the sender has received. A call that resumes a session repeats all later messages.
   */
  'acknowledged'?: (number | string | Long);
  /**
   * The only answer to `raw`: the TLS server name under which the caller may open one stream. That ends with this call.
   */
  'grant'?: (string);
}

/**
 * Bytes of the SSH File Transfer Protocol, for a folder of another node. The caller's first message has only `open`.
 */
export interface FolderBytes__Output {
  'open': (_gpumesh_v1_SharedFolder__Output | null);
  /**
   * Empty at the end of the session.
   */
  'data': (Buffer);
  /**
   * Numbers the messages of a session in each direction, from 1.
   */
  'sequence': (number);
  /**
   * The last `sequence` that the sender has received. A call that resumes a session repeats all later messages.
   */
  'acknowledged': (number);
  /**
   * The only answer to `raw`: the TLS server name under which the caller may open one stream. That ends with this call.
   */
  'grant': (string);
}
