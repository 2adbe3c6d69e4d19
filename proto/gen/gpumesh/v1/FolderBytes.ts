// Original file: proto/gpumesh/v1/folders.proto

import type { SharedFolder as _gpumesh_v1_SharedFolder, SharedFolder__Output as _gpumesh_v1_SharedFolder__Output } from '../../gpumesh/v1/SharedFolder.ts';

/**
 * Bytes of the SSH File Transfer Protocol, for a folder of another node. The caller's first message has only `open`.
 */
export interface FolderBytes {
  'open'?: (_gpumesh_v1_SharedFolder | null);
  'data'?: (Buffer | Uint8Array | string);
}

/**
 * Bytes of the SSH File Transfer Protocol, for a folder of another node. The caller's first message has only `open`.
 */
export interface FolderBytes__Output {
  'open': (_gpumesh_v1_SharedFolder__Output | null);
  'data': (Buffer);
}
