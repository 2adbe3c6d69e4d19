// Original file: proto/gpumesh/v1/content.proto

import type { TransferGrant as _gpumesh_v1_TransferGrant, TransferGrant__Output as _gpumesh_v1_TransferGrant__Output } from '../../gpumesh/v1/TransferGrant.ts';
import type { Content as _gpumesh_v1_Content, Content__Output as _gpumesh_v1_Content__Output } from '../../gpumesh/v1/Content.ts';
import type { Long } from '@grpc/proto-loader';

export interface PutTreeOutput {
  'grant'?: (_gpumesh_v1_TransferGrant | null);
  /**
   * Follows when the stream has closed. Its id is the digest of the tree's root block.
   */
  'stored'?: (_gpumesh_v1_Content | null);
  /**
   * Always set with the grant: all nodes understand blocks that are named by BLAKE3.
   */
  'blake3'?: (boolean);
  /**
   * Always set with the grant: this node takes blocks that are compressed with Zstandard.
   */
  'zstd'?: (boolean);
  /**
   * With the grant: the most files that this node takes.
   */
  'filesMax'?: (number);
  /**
   * Now and then before that: the bytes that this node has passed on to the second.
   */
  'replicatedBytes'?: (number | string | Long);
  /**
   * With the grant: the free space of this node's disk.
   */
  'freeBytes'?: (number | string | Long);
  'output'?: "grant"|"stored"|"replicatedBytes";
  '_freeBytes'?: "freeBytes";
}

export interface PutTreeOutput__Output {
  'grant'?: (_gpumesh_v1_TransferGrant__Output | null);
  /**
   * Follows when the stream has closed. Its id is the digest of the tree's root block.
   */
  'stored'?: (_gpumesh_v1_Content__Output | null);
  /**
   * Always set with the grant: all nodes understand blocks that are named by BLAKE3.
   */
  'blake3': (boolean);
  /**
   * Always set with the grant: this node takes blocks that are compressed with Zstandard.
   */
  'zstd': (boolean);
  /**
   * With the grant: the most files that this node takes.
   */
  'filesMax': (number);
  /**
   * Now and then before that: the bytes that this node has passed on to the second.
   */
  'replicatedBytes'?: (number);
  /**
   * With the grant: the free space of this node's disk.
   */
  'freeBytes'?: (number);
  'output'?: "grant"|"stored"|"replicatedBytes";
  '_freeBytes'?: "freeBytes";
}
