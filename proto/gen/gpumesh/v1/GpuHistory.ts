// Original file: proto/gpumesh/v1/history.proto

import type { GpuAllocation as _gpumesh_v1_GpuAllocation, GpuAllocation__Output as _gpumesh_v1_GpuAllocation__Output } from '../../gpumesh/v1/GpuAllocation.ts';
import type { Long } from '@grpc/proto-loader';

export interface GpuHistory {
  /**
   * The time that the reply covers. It begins later than asked if the events do, or if there are too many allocations.
   */
  'fromMs'?: (number | string | Long);
  'untilMs'?: (number | string | Long);
  /**
   * The 2000 that ended last, sorted by their beginning.
   */
  'allocations'?: (_gpumesh_v1_GpuAllocation)[];
  /**
   * Jobs of workspaces that are hidden from the caller are left out.
   */
  'hasHiddenJobs'?: (boolean);
  '_hasHiddenJobs'?: "hasHiddenJobs";
}

export interface GpuHistory__Output {
  /**
   * The time that the reply covers. It begins later than asked if the events do, or if there are too many allocations.
   */
  'fromMs': (number);
  'untilMs': (number);
  /**
   * The 2000 that ended last, sorted by their beginning.
   */
  'allocations': (_gpumesh_v1_GpuAllocation__Output)[];
  /**
   * Jobs of workspaces that are hidden from the caller are left out.
   */
  'hasHiddenJobs'?: (boolean);
  '_hasHiddenJobs'?: "hasHiddenJobs";
}
