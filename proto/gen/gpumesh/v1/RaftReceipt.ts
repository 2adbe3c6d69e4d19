// Original file: proto/gpumesh/v1/raft.proto

import type { RaftHello as _gpumesh_v1_RaftHello, RaftHello__Output as _gpumesh_v1_RaftHello__Output } from '../../gpumesh/v1/RaftHello.ts';

/**
 * Comes once, when the caller is accepted. It identifies the receiver, so that the caller can check it too. A member
 * that has lost a part of its log would otherwise take correct messages for a defect.
 */
export interface RaftReceipt {
  'hello'?: (_gpumesh_v1_RaftHello | null);
}

/**
 * Comes once, when the caller is accepted. It identifies the receiver, so that the caller can check it too. A member
 * that has lost a part of its log would otherwise take correct messages for a defect.
 */
export interface RaftReceipt__Output {
  'hello': (_gpumesh_v1_RaftHello__Output | null);
}
