// Original file: proto/gpumesh/v1/scaling-plans.proto

import type { Long } from '@grpc/proto-loader';

export interface PlannedMachine {
  /**
   * Empty for one that is not ordered yet.
   */
  'name'?: (string);
  'spot'?: (boolean);
  /**
   * order, wait (until it has joined), keep or delete.
   */
  'action'?: (string);
  /**
   * When it is deleted; 0 for now, or for never.
   */
  'atMs'?: (number | string | Long);
  'reason'?: (string);
}

export interface PlannedMachine__Output {
  /**
   * Empty for one that is not ordered yet.
   */
  'name': (string);
  'spot': (boolean);
  /**
   * order, wait (until it has joined), keep or delete.
   */
  'action': (string);
  /**
   * When it is deleted; 0 for now, or for never.
   */
  'atMs': (number);
  'reason': (string);
}
