// Original file: proto/gpumesh/v1/pools.proto

import type { PoolFileChange as _gpumesh_v1_PoolFileChange, PoolFileChange__Output as _gpumesh_v1_PoolFileChange__Output } from '../../gpumesh/v1/PoolFileChange.ts';

export interface PoolFileChanges {
  'list'?: (_gpumesh_v1_PoolFileChange)[];
}

export interface PoolFileChanges__Output {
  'list': (_gpumesh_v1_PoolFileChange__Output)[];
}
