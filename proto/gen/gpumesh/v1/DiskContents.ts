// Original file: proto/gpumesh/v1/storage.proto

import type { DiskItem as _gpumesh_v1_DiskItem, DiskItem__Output as _gpumesh_v1_DiskItem__Output } from '../../gpumesh/v1/DiskItem.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * What a node has measured in its scratch folder.
 */
export interface DiskContents {
  'items'?: (_gpumesh_v1_DiskItem)[];
  'freeBytes'?: (number | string | Long);
  /**
   * The age of `items`. Absent while the first measurement runs.
   */
  'ageMs'?: (number | string | Long);
  /**
   * The stores of uploads and checkpoints, whose files share their blocks.
   */
  'storeBytes'?: (number | string | Long);
  '_ageMs'?: "ageMs";
}

/**
 * What a node has measured in its scratch folder.
 */
export interface DiskContents__Output {
  'items': (_gpumesh_v1_DiskItem__Output)[];
  'freeBytes': (number);
  /**
   * The age of `items`. Absent while the first measurement runs.
   */
  'ageMs'?: (number);
  /**
   * The stores of uploads and checkpoints, whose files share their blocks.
   */
  'storeBytes': (number);
  '_ageMs'?: "ageMs";
}
