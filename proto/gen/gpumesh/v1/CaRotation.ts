// Original file: proto/gpumesh/v1/ca-rotation.proto

import type { PendingInRotation as _gpumesh_v1_PendingInRotation, PendingInRotation__Output as _gpumesh_v1_PendingInRotation__Output } from '../../gpumesh/v1/PendingInRotation.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * The newest rotation.
 */
export interface CaRotation {
  /**
   * 1 for the first rotation of a mesh; 0 before it.
   */
  'number'?: (number | string | Long);
  /**
   * none, rotating (both keys are trusted) or retired (the old key is refused).
   */
  'stage'?: (string);
  /**
   * When this stage began.
   */
  'sinceMs'?: (number | string | Long);
  'pending'?: (_gpumesh_v1_PendingInRotation)[];
  /**
   * The user of each client key that got a certificate while both keys were trusted.
   */
  'certifiedUsers'?: (string)[];
}

/**
 * The newest rotation.
 */
export interface CaRotation__Output {
  /**
   * 1 for the first rotation of a mesh; 0 before it.
   */
  'number': (number);
  /**
   * none, rotating (both keys are trusted) or retired (the old key is refused).
   */
  'stage': (string);
  /**
   * When this stage began.
   */
  'sinceMs': (number);
  'pending': (_gpumesh_v1_PendingInRotation__Output)[];
  /**
   * The user of each client key that got a certificate while both keys were trusted.
   */
  'certifiedUsers': (string)[];
}
