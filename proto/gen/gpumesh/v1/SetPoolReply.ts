// Original file: proto/gpumesh/v1/pools.proto

import type { Fault as _gpumesh_v1_Fault, Fault__Output as _gpumesh_v1_Fault__Output } from '../../gpumesh/v1/Fault.ts';
import type { PoolFileChanges as _gpumesh_v1_PoolFileChanges, PoolFileChanges__Output as _gpumesh_v1_PoolFileChanges__Output } from '../../gpumesh/v1/PoolFileChanges.ts';

export interface SetPoolReply {
  /**
   * The faults of the file. If there are any, nothing has changed.
   */
  'faults'?: (_gpumesh_v1_Fault)[];
  /**
   * Names the defaults that the pool's nodes cannot meet today. The file is set all the same.
   */
  'warning'?: (string);
  /**
   * Absent after faults, and for a repeated request.
   */
  'changes'?: (_gpumesh_v1_PoolFileChanges | null);
  '_warning'?: "warning";
  '_changes'?: "changes";
}

export interface SetPoolReply__Output {
  /**
   * The faults of the file. If there are any, nothing has changed.
   */
  'faults': (_gpumesh_v1_Fault__Output)[];
  /**
   * Names the defaults that the pool's nodes cannot meet today. The file is set all the same.
   */
  'warning'?: (string);
  /**
   * Absent after faults, and for a repeated request.
   */
  'changes'?: (_gpumesh_v1_PoolFileChanges__Output | null);
  '_warning'?: "warning";
  '_changes'?: "changes";
}
