// Original file: proto/gpumesh/v1/pools.proto

import type { Fault as _gpumesh_v1_Fault, Fault__Output as _gpumesh_v1_Fault__Output } from '../../gpumesh/v1/Fault.ts';

export interface SetPoolReply {
  /**
   * The faults of the file. If there are any, nothing has changed.
   */
  'faults'?: (_gpumesh_v1_Fault)[];
  /**
   * Names the defaults that the pool's nodes cannot meet today. The file is set all the same.
   */
  'warning'?: (string);
  '_warning'?: "warning";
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
  '_warning'?: "warning";
}
