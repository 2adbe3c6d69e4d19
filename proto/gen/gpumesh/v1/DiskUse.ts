// Original file: proto/gpumesh/v1/storage.proto

import type { DiskShare as _gpumesh_v1_DiskShare, DiskShare__Output as _gpumesh_v1_DiskShare__Output } from '../../gpumesh/v1/DiskShare.ts';
import type { NodeDisk as _gpumesh_v1_NodeDisk, NodeDisk__Output as _gpumesh_v1_NodeDisk__Output } from '../../gpumesh/v1/NodeDisk.ts';

/**
 * The space that the mesh's files take on the nodes' disks. Each list begins with the largest.
 */
export interface DiskUse {
  'kinds'?: (_gpumesh_v1_DiskShare)[];
  /**
   * The name is empty for files of no user or workspace.
   */
  'users'?: (_gpumesh_v1_DiskShare)[];
  'workspaces'?: (_gpumesh_v1_DiskShare)[];
  /**
   * The 20 largest.
   */
  'jobs'?: (_gpumesh_v1_DiskShare)[];
  'nodes'?: (_gpumesh_v1_NodeDisk)[];
  /**
   * How many more nodes there are. At most 64 are asked, first those that store the most copies.
   */
  'nodesLeftOut'?: (number);
}

/**
 * The space that the mesh's files take on the nodes' disks. Each list begins with the largest.
 */
export interface DiskUse__Output {
  'kinds': (_gpumesh_v1_DiskShare__Output)[];
  /**
   * The name is empty for files of no user or workspace.
   */
  'users': (_gpumesh_v1_DiskShare__Output)[];
  'workspaces': (_gpumesh_v1_DiskShare__Output)[];
  /**
   * The 20 largest.
   */
  'jobs': (_gpumesh_v1_DiskShare__Output)[];
  'nodes': (_gpumesh_v1_NodeDisk__Output)[];
  /**
   * How many more nodes there are. At most 64 are asked, first those that store the most copies.
   */
  'nodesLeftOut': (number);
}
