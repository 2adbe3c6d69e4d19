// Original file: proto/gpumesh/v1/overview.proto

import type { IdleJob as _gpumesh_v1_IdleJob, IdleJob__Output as _gpumesh_v1_IdleJob__Output } from '../../gpumesh/v1/IdleJob.ts';

/**
 * The allocated GPUs, by their newest readings. A GPU without a reading is in neither count.
 */
export interface GpuActivity {
  'computing'?: (number);
  'idle'?: (number);
  /**
   * The jobs that hold the idle ones, with the number of these: at most 100, the largest first.
   */
  'idleHolders'?: (_gpumesh_v1_IdleJob)[];
}

/**
 * The allocated GPUs, by their newest readings. A GPU without a reading is in neither count.
 */
export interface GpuActivity__Output {
  'computing': (number);
  'idle': (number);
  /**
   * The jobs that hold the idle ones, with the number of these: at most 100, the largest first.
   */
  'idleHolders': (_gpumesh_v1_IdleJob__Output)[];
}
