// Original file: proto/gpumesh/v1/sessions.proto

import type { PartActivity as _gpumesh_v1_PartActivity, PartActivity__Output as _gpumesh_v1_PartActivity__Output } from '../../gpumesh/v1/PartActivity.ts';
import type { GpuReading as _gpumesh_v1_GpuReading, GpuReading__Output as _gpumesh_v1_GpuReading__Output } from '../../gpumesh/v1/GpuReading.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * Renews the node's lease. It is sent every renewal interval, and numbered from 1 in each stream.
 */
export interface Renewal {
  'sequence'?: (number | string | Long);
  /**
   * The generation of the witnesses that this node relies on. It never goes back to an earlier set.
   */
  'witnessGeneration'?: (number | string | Long);
  /**
   * By attempt (`12.1`): those that start slowly on this node, have been idle for long, have an exec session, or whose
   * ranks have ended.
   */
  'activities'?: ({[key: string]: _gpumesh_v1_PartActivity});
  /**
   * By uuid. Only one renewal in 5 s has them.
   */
  'gpuReadings'?: ({[key: string]: _gpumesh_v1_GpuReading});
  /**
   * This machine's own clock (Unix ms).
   */
  'wallMs'?: (number | string | Long);
  /**
   * How much a further job could copy to this node now. Absent if its disk cannot be read.
   */
  'freeBytes'?: (number | string | Long);
  '_freeBytes'?: "freeBytes";
}

/**
 * Renews the node's lease. It is sent every renewal interval, and numbered from 1 in each stream.
 */
export interface Renewal__Output {
  'sequence': (number);
  /**
   * The generation of the witnesses that this node relies on. It never goes back to an earlier set.
   */
  'witnessGeneration': (number);
  /**
   * By attempt (`12.1`): those that start slowly on this node, have been idle for long, have an exec session, or whose
   * ranks have ended.
   */
  'activities': ({[key: string]: _gpumesh_v1_PartActivity__Output});
  /**
   * By uuid. Only one renewal in 5 s has them.
   */
  'gpuReadings': ({[key: string]: _gpumesh_v1_GpuReading__Output});
  /**
   * This machine's own clock (Unix ms).
   */
  'wallMs': (number);
  /**
   * How much a further job could copy to this node now. Absent if its disk cannot be read.
   */
  'freeBytes'?: (number);
  '_freeBytes'?: "freeBytes";
}
