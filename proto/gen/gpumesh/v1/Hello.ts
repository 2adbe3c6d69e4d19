// Original file: proto/gpumesh/v1/sessions.proto

import type { PartStatus as _gpumesh_v1_PartStatus, PartStatus__Output as _gpumesh_v1_PartStatus__Output } from '../../gpumesh/v1/PartStatus.ts';
import type { KnownMembers as _gpumesh_v1_KnownMembers, KnownMembers__Output as _gpumesh_v1_KnownMembers__Output } from '../../gpumesh/v1/KnownMembers.ts';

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
   * Only in the first hello. A daemon of an older version leaves it out, and always gets the whole directory.
   */
  'members'?: (_gpumesh_v1_KnownMembers | null);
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
   * Only in the first hello. A daemon of an older version leaves it out, and always gets the whole directory.
   */
  'members': (_gpumesh_v1_KnownMembers__Output | null);
}
