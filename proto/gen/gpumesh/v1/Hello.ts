// Original file: proto/gpumesh/v1/sessions.proto

import type { PartStatus as _gpumesh_v1_PartStatus, PartStatus__Output as _gpumesh_v1_PartStatus__Output } from '../../gpumesh/v1/PartStatus.ts';
import type { KnownMembers as _gpumesh_v1_KnownMembers, KnownMembers__Output as _gpumesh_v1_KnownMembers__Output } from '../../gpumesh/v1/KnownMembers.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * The first message of a session. It is sent again when the node's facts change. Later reports refer to the newest facts.
 */
export interface Hello {
  /**
   * NodeFacts.
   */
  'factsJson'?: (string);
  /**
   * Every part in the daemon's ledger, so that the leader knows what really is on the node. Only in the first hello.
   */
  'parts'?: (_gpumesh_v1_PartStatus)[];
  /**
   * Only in the first hello.
   */
  'members'?: (_gpumesh_v1_KnownMembers | null);
  /**
   * Only in the first hello: for how long the node has had parts but no lease. They are paused, unless they are never fenced.
   */
  'absentMs'?: (number | string | Long);
}

/**
 * The first message of a session. It is sent again when the node's facts change. Later reports refer to the newest facts.
 */
export interface Hello__Output {
  /**
   * NodeFacts.
   */
  'factsJson': (string);
  /**
   * Every part in the daemon's ledger, so that the leader knows what really is on the node. Only in the first hello.
   */
  'parts': (_gpumesh_v1_PartStatus__Output)[];
  /**
   * Only in the first hello.
   */
  'members': (_gpumesh_v1_KnownMembers__Output | null);
  /**
   * Only in the first hello: for how long the node has had parts but no lease. They are paused, unless they are never fenced.
   */
  'absentMs': (number);
}
