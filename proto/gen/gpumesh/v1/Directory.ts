// Original file: proto/gpumesh/v1/directory.proto

import type { DirectoryEntry as _gpumesh_v1_DirectoryEntry, DirectoryEntry__Output as _gpumesh_v1_DirectoryEntry__Output } from '../../gpumesh/v1/DirectoryEntry.ts';
import type { WitnessSet as _gpumesh_v1_WitnessSet, WitnessSet__Output as _gpumesh_v1_WitnessSet__Output } from '../../gpumesh/v1/WitnessSet.ts';
import type { RemovedNodes as _gpumesh_v1_RemovedNodes, RemovedNodes__Output as _gpumesh_v1_RemovedNodes__Output } from '../../gpumesh/v1/RemovedNodes.ts';
import type { PeopleOfMesh as _gpumesh_v1_PeopleOfMesh, PeopleOfMesh__Output as _gpumesh_v1_PeopleOfMesh__Output } from '../../gpumesh/v1/PeopleOfMesh.ts';
import type { MemberChanges as _gpumesh_v1_MemberChanges, MemberChanges__Output as _gpumesh_v1_MemberChanges__Output } from '../../gpumesh/v1/MemberChanges.ts';

/**
 * The members of the mesh. Sent at the start of a session and after changes.
 */
export interface Directory {
  'meshId'?: (string);
  'nodes'?: (_gpumesh_v1_DirectoryEntry)[];
  'witnesses'?: (_gpumesh_v1_WitnessSet | null);
  /**
   * Nodes that users have removed from the mesh. Their certificates are refused.
   */
  'removed'?: (_gpumesh_v1_RemovedNodes | null);
  'people'?: (_gpumesh_v1_PeopleOfMesh | null);
  /**
   * Identifies the whole list of members. Only in sessions.
   */
  'digest'?: (string);
  /**
   * If set, `nodes` has only the members that are new or different since the list that the daemon has: that of the
   * previous message, or that of its hello.
   */
  'changes'?: (_gpumesh_v1_MemberChanges | null);
}

/**
 * The members of the mesh. Sent at the start of a session and after changes.
 */
export interface Directory__Output {
  'meshId': (string);
  'nodes': (_gpumesh_v1_DirectoryEntry__Output)[];
  'witnesses': (_gpumesh_v1_WitnessSet__Output | null);
  /**
   * Nodes that users have removed from the mesh. Their certificates are refused.
   */
  'removed': (_gpumesh_v1_RemovedNodes__Output | null);
  'people': (_gpumesh_v1_PeopleOfMesh__Output | null);
  /**
   * Identifies the whole list of members. Only in sessions.
   */
  'digest': (string);
  /**
   * If set, `nodes` has only the members that are new or different since the list that the daemon has: that of the
   * previous message, or that of its hello.
   */
  'changes': (_gpumesh_v1_MemberChanges__Output | null);
}
