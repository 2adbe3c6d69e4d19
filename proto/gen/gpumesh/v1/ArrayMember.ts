// Original file: proto/gpumesh/v1/jobs.proto

import type { Long } from '@grpc/proto-loader';

export interface ArrayMember {
  'arrayId'?: (number | string | Long);
  'index'?: (number);
  /**
   * For an ended task of a map: the number of items in its file work/failed-items.txt.
   */
  'failedItems'?: (number);
  '_failedItems'?: "failedItems";
}

export interface ArrayMember__Output {
  'arrayId': (number);
  'index': (number);
  /**
   * For an ended task of a map: the number of items in its file work/failed-items.txt.
   */
  'failedItems'?: (number);
  '_failedItems'?: "failedItems";
}
