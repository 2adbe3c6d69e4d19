// Original file: proto/gpumesh/v1/pools.proto

import type { Fault as _gpumesh_v1_Fault, Fault__Output as _gpumesh_v1_Fault__Output } from '../../gpumesh/v1/Fault.ts';

export interface SetPoolReply {
  /**
   * The faults of the file. If there are any, nothing has changed.
   */
  'faults'?: (_gpumesh_v1_Fault)[];
}

export interface SetPoolReply__Output {
  /**
   * The faults of the file. If there are any, nothing has changed.
   */
  'faults': (_gpumesh_v1_Fault__Output)[];
}
