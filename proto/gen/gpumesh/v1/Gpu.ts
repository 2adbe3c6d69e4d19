// Original file: proto/gpumesh/v1/nodes.proto

import type { GpuReading as _gpumesh_v1_GpuReading, GpuReading__Output as _gpumesh_v1_GpuReading__Output } from '../../gpumesh/v1/GpuReading.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * A GPU, or one MIG device of a split GPU. Each device has its own uuid, memory and jobs.
 */
export interface Gpu {
  'index'?: (number);
  'uuid'?: (string);
  'name'?: (string);
  /**
   * 0 if unknown.
   */
  'memoryMib'?: (number | string | Long);
  'pciBusId'?: (string);
  'healthy'?: (boolean);
  'reasons'?: (string)[];
  /**
   * The job that uses the GPU, or several jobs that share it; empty if it is free.
   */
  'jobIds'?: (number | string | Long)[];
  /**
   * Why jobs cannot get this GPU although it may be healthy. The last of the reasons explains it. foreign: a process
   * that gpumesh did not start uses it. quarantined: it is not proven that all processes of a past job have ended
   * there. Else empty.
   */
  'withheld'?: (string);
  /**
   * The indexes of the GPUs with the best links to this one; empty if all links are alike or unknown.
   */
  'nearest'?: (number)[];
  /**
   * When the GPU became unhealthy; 0 while it is healthy.
   */
  'sickSinceMs'?: (number | string | Long);
  /**
   * Absent for a MIG device, and if the node has sent none in the last 30 s.
   */
  'reading'?: (_gpumesh_v1_GpuReading | null);
  /**
   * Its node sends no heartbeats, so `healthy` and `withheld` are only its last report.
   */
  'unknown'?: (boolean);
  '_reading'?: "reading";
  '_unknown'?: "unknown";
}

/**
 * A GPU, or one MIG device of a split GPU. Each device has its own uuid, memory and jobs.
 */
export interface Gpu__Output {
  'index': (number);
  'uuid': (string);
  'name': (string);
  /**
   * 0 if unknown.
   */
  'memoryMib': (number);
  'pciBusId': (string);
  'healthy': (boolean);
  'reasons': (string)[];
  /**
   * The job that uses the GPU, or several jobs that share it; empty if it is free.
   */
  'jobIds': (number)[];
  /**
   * Why jobs cannot get this GPU although it may be healthy. The last of the reasons explains it. foreign: a process
   * that gpumesh did not start uses it. quarantined: it is not proven that all processes of a past job have ended
   * there. Else empty.
   */
  'withheld': (string);
  /**
   * The indexes of the GPUs with the best links to this one; empty if all links are alike or unknown.
   */
  'nearest': (number)[];
  /**
   * When the GPU became unhealthy; 0 while it is healthy.
   */
  'sickSinceMs': (number);
  /**
   * Absent for a MIG device, and if the node has sent none in the last 30 s.
   */
  'reading'?: (_gpumesh_v1_GpuReading__Output | null);
  /**
   * Its node sends no heartbeats, so `healthy` and `withheld` are only its last report.
   */
  'unknown'?: (boolean);
  '_reading'?: "reading";
  '_unknown'?: "unknown";
}
