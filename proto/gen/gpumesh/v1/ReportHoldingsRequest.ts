// Original file: proto/gpumesh/v1/artifacts.proto

import type { HeldAttempts as _gpumesh_v1_HeldAttempts, HeldAttempts__Output as _gpumesh_v1_HeldAttempts__Output } from '../../gpumesh/v1/HeldAttempts.ts';
import type { Long } from '@grpc/proto-loader';

export interface ReportHoldingsRequest {
  /**
   * Counted, but absent or damaged.
   */
  'missing'?: (string)[];
  /**
   * Not counted, but whole.
   */
  'found'?: (string)[];
  /**
   * The labels of the caller's checkpoints.
   */
  'labelsJson'?: (string)[];
  /**
   * The caller is about to delete these by its retention policy.
   */
  'expired'?: (string)[];
  /**
   * Only if the leader has asked.
   */
  'attempts'?: (_gpumesh_v1_HeldAttempts | null);
  /**
   * The caller has sent all its labels since the `Welcome` with this epoch; 0 in any other report.
   */
  'labelsEpoch'?: (number | string | Long);
}

export interface ReportHoldingsRequest__Output {
  /**
   * Counted, but absent or damaged.
   */
  'missing': (string)[];
  /**
   * Not counted, but whole.
   */
  'found': (string)[];
  /**
   * The labels of the caller's checkpoints.
   */
  'labelsJson': (string)[];
  /**
   * The caller is about to delete these by its retention policy.
   */
  'expired': (string)[];
  /**
   * Only if the leader has asked.
   */
  'attempts': (_gpumesh_v1_HeldAttempts__Output | null);
  /**
   * The caller has sent all its labels since the `Welcome` with this epoch; 0 in any other report.
   */
  'labelsEpoch': (number);
}
