// Original file: proto/gpumesh/v1/history.proto

import type { MachineCount as _gpumesh_v1_MachineCount, MachineCount__Output as _gpumesh_v1_MachineCount__Output } from '../../gpumesh/v1/MachineCount.ts';
import type { Eviction as _gpumesh_v1_Eviction, Eviction__Output as _gpumesh_v1_Eviction__Output } from '../../gpumesh/v1/Eviction.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * The machines that the mesh made for a pool. Each counts from when it is made until it is gone.
 */
export interface PoolHistory {
  /**
   * The time that the reply covers. It begins later than asked if the events do.
   */
  'fromMs'?: (number | string | Long);
  'untilMs'?: (number | string | Long);
  /**
   * At `from_ms`, and after each change.
   */
  'counts'?: (_gpumesh_v1_MachineCount)[];
  /**
   * The spot machines that their cloud took away, oldest first.
   */
  'evictions'?: (_gpumesh_v1_Eviction)[];
  'machineHours'?: (number | string);
  /**
   * At the pool's present price; absent if it has none.
   */
  'cost'?: (number | string);
  '_cost'?: "cost";
}

/**
 * The machines that the mesh made for a pool. Each counts from when it is made until it is gone.
 */
export interface PoolHistory__Output {
  /**
   * The time that the reply covers. It begins later than asked if the events do.
   */
  'fromMs': (number);
  'untilMs': (number);
  /**
   * At `from_ms`, and after each change.
   */
  'counts': (_gpumesh_v1_MachineCount__Output)[];
  /**
   * The spot machines that their cloud took away, oldest first.
   */
  'evictions': (_gpumesh_v1_Eviction__Output)[];
  'machineHours': (number);
  /**
   * At the pool's present price; absent if it has none.
   */
  'cost'?: (number);
  '_cost'?: "cost";
}
