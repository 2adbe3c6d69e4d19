// Original file: proto/gpumesh/v1/jobs.proto

import type { AttemptPart as _gpumesh_v1_AttemptPart, AttemptPart__Output as _gpumesh_v1_AttemptPart__Output } from '../../gpumesh/v1/AttemptPart.ts';
import type { AttemptNetwork as _gpumesh_v1_AttemptNetwork, AttemptNetwork__Output as _gpumesh_v1_AttemptNetwork__Output } from '../../gpumesh/v1/AttemptNetwork.ts';
import type { IdleTimes as _gpumesh_v1_IdleTimes, IdleTimes__Output as _gpumesh_v1_IdleTimes__Output } from '../../gpumesh/v1/IdleTimes.ts';
import type { Long } from '@grpc/proto-loader';

export interface Attempt {
  'number'?: (number);
  'placedAtMs'?: (number | string | Long);
  'startedAtMs'?: (number | string | Long);
  'endedAtMs'?: (number | string | Long);
  /**
   * succeeded, failed, retried, moved (off a drained or reserved node, or for consolidation), preempted, requeued (by a
   * user, or at its time limit) or cancelled; empty while the attempt is active.
   */
  'outcome'?: (string);
  'reason'?: (string);
  'parts'?: (_gpumesh_v1_AttemptPart)[];
  /**
   * The networks that the nodes found between them, the best first; empty if they did not need to search.
   */
  'networks'?: (_gpumesh_v1_AttemptNetwork)[];
  /**
   * When the checkpoint that it restored was saved.
   */
  'resumedFromMs'?: (number | string | Long);
  /**
   * Why its ranks may be slow to reach each other, or fail to; only while it runs.
   */
  'networkWarning'?: (string);
  /**
   * Absent if its GPUs were hardly idle, for an attempt whose record lacks it, and for all but the newest 20.
   */
  'idle'?: (_gpumesh_v1_IdleTimes | null);
  '_networkWarning'?: "networkWarning";
  '_idle'?: "idle";
}

export interface Attempt__Output {
  'number': (number);
  'placedAtMs': (number);
  'startedAtMs': (number);
  'endedAtMs': (number);
  /**
   * succeeded, failed, retried, moved (off a drained or reserved node, or for consolidation), preempted, requeued (by a
   * user, or at its time limit) or cancelled; empty while the attempt is active.
   */
  'outcome': (string);
  'reason': (string);
  'parts': (_gpumesh_v1_AttemptPart__Output)[];
  /**
   * The networks that the nodes found between them, the best first; empty if they did not need to search.
   */
  'networks': (_gpumesh_v1_AttemptNetwork__Output)[];
  /**
   * When the checkpoint that it restored was saved.
   */
  'resumedFromMs': (number);
  /**
   * Why its ranks may be slow to reach each other, or fail to; only while it runs.
   */
  'networkWarning'?: (string);
  /**
   * Absent if its GPUs were hardly idle, for an attempt whose record lacks it, and for all but the newest 20.
   */
  'idle'?: (_gpumesh_v1_IdleTimes__Output | null);
  '_networkWarning'?: "networkWarning";
  '_idle'?: "idle";
}
