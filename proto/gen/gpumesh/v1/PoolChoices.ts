// Original file: proto/gpumesh/v1/pools.proto

import type { PoolChoice as _gpumesh_v1_PoolChoice, PoolChoice__Output as _gpumesh_v1_PoolChoice__Output } from '../../gpumesh/v1/PoolChoice.ts';

export interface PoolChoices {
  /**
   * By preference, at most 32.
   */
  'list'?: (_gpumesh_v1_PoolChoice)[];
}

export interface PoolChoices__Output {
  /**
   * By preference, at most 32.
   */
  'list': (_gpumesh_v1_PoolChoice__Output)[];
}
