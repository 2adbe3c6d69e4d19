// Original file: proto/gpumesh/v1/prefetch.proto

import type { PrefetchedTree as _gpumesh_v1_PrefetchedTree, PrefetchedTree__Output as _gpumesh_v1_PrefetchedTree__Output } from '../../gpumesh/v1/PrefetchedTree.ts';
import type { PrefetchedFolder as _gpumesh_v1_PrefetchedFolder, PrefetchedFolder__Output as _gpumesh_v1_PrefetchedFolder__Output } from '../../gpumesh/v1/PrefetchedFolder.ts';
import type { PrefetchedImage as _gpumesh_v1_PrefetchedImage, PrefetchedImage__Output as _gpumesh_v1_PrefetchedImage__Output } from '../../gpumesh/v1/PrefetchedImage.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * One thing that a job needs, for a node on which it will probably start. It has either trees or an image.
 */
export interface PrefetchRequest {
  'jobId'?: (number | string | Long);
  'trees'?: (_gpumesh_v1_PrefetchedTree)[];
  /**
   * Set if the trees are unpacked into the node's cache. Otherwise only their blocks are fetched.
   */
  'folder'?: (_gpumesh_v1_PrefetchedFolder | null);
  'image'?: (_gpumesh_v1_PrefetchedImage | null);
}

/**
 * One thing that a job needs, for a node on which it will probably start. It has either trees or an image.
 */
export interface PrefetchRequest__Output {
  'jobId': (number);
  'trees': (_gpumesh_v1_PrefetchedTree__Output)[];
  /**
   * Set if the trees are unpacked into the node's cache. Otherwise only their blocks are fetched.
   */
  'folder': (_gpumesh_v1_PrefetchedFolder__Output | null);
  'image': (_gpumesh_v1_PrefetchedImage__Output | null);
}
