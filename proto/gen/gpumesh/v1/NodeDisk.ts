// Original file: proto/gpumesh/v1/storage.proto

import type { DiskShare as _gpumesh_v1_DiskShare, DiskShare__Output as _gpumesh_v1_DiskShare__Output } from '../../gpumesh/v1/DiskShare.ts';
import type { Long } from '@grpc/proto-loader';

export interface NodeDisk {
  'name'?: (string);
  'bytes'?: (number | string | Long);
  'kinds'?: (_gpumesh_v1_DiskShare)[];
  /**
   * Absent if the node has not answered.
   */
  'freeBytes'?: (number | string | Long);
  /**
   * Why the sizes are old or incomplete; empty if they are not.
   */
  'note'?: (string);
  '_freeBytes'?: "freeBytes";
}

export interface NodeDisk__Output {
  'name': (string);
  'bytes': (number);
  'kinds': (_gpumesh_v1_DiskShare__Output)[];
  /**
   * Absent if the node has not answered.
   */
  'freeBytes'?: (number);
  /**
   * Why the sizes are old or incomplete; empty if they are not.
   */
  'note': (string);
  '_freeBytes'?: "freeBytes";
}
