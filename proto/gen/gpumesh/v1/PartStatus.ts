// Original file: proto/gpumesh/v1/sessions.proto

import type { Fence as _gpumesh_v1_Fence, Fence__Output as _gpumesh_v1_Fence__Output } from '../../gpumesh/v1/Fence.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * The entry of a node's ledger for one attempt.
 */
export interface PartStatus {
  'jobId'?: (number | string | Long);
  'attempt'?: (number);
  'fence'?: (_gpumesh_v1_Fence | null);
  /**
   * PartReport; empty while the part is assigned and has nothing to report.
   */
  'reportJson'?: (string);
}

/**
 * The entry of a node's ledger for one attempt.
 */
export interface PartStatus__Output {
  'jobId': (number);
  'attempt': (number);
  'fence': (_gpumesh_v1_Fence__Output | null);
  /**
   * PartReport; empty while the part is assigned and has nothing to report.
   */
  'reportJson': (string);
}
