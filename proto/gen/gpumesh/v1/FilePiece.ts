// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface FilePiece {
  'data'?: (Buffer | Uint8Array | string);
  /**
   * The size of the whole file when its reading began.
   */
  'size'?: (number | string | Long);
  /**
   * One for each 4 MiB from the start of the file, in hexadecimal: SHA-256, or BLAKE3 after a further `b3`.
   */
  'digests'?: (string)[];
  /**
   * Of a job's file. If it is there, the node ends the call with ABORTED instead of sending bytes of another version.
   */
  'version'?: (string);
  '_version'?: "version";
}

export interface FilePiece__Output {
  'data': (Buffer);
  /**
   * The size of the whole file when its reading began.
   */
  'size': (number);
  /**
   * One for each 4 MiB from the start of the file, in hexadecimal: SHA-256, or BLAKE3 after a further `b3`.
   */
  'digests': (string)[];
  /**
   * Of a job's file. If it is there, the node ends the call with ABORTED instead of sending bytes of another version.
   */
  'version'?: (string);
  '_version'?: "version";
}
