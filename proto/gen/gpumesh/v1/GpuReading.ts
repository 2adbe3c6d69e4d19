// Original file: proto/gpumesh/v1/nodes.proto

import type { Long } from '@grpc/proto-loader';

/**
 * The newest sample of a GPU. Values that the driver does not report are absent.
 */
export interface GpuReading {
  'utilizationPercent'?: (number | string);
  'memoryUsedMib'?: (number | string);
  'powerWatts'?: (number | string);
  'powerLimitWatts'?: (number | string);
  'temperatureCelsius'?: (number | string);
  /**
   * Memory errors since the driver was loaded.
   */
  'uncorrectableErrors'?: (number | string | Long);
  /**
   * The slowdowns that the hardware forces, e.g. hw_thermal_slowdown.
   */
  'slowdowns'?: (string)[];
  /**
   * How long it has computed nothing; 0 while it computes. A kernel that only waits for other ranks computes nothing.
   */
  'idleMs'?: (number | string | Long);
  '_utilizationPercent'?: "utilizationPercent";
  '_memoryUsedMib'?: "memoryUsedMib";
  '_powerWatts'?: "powerWatts";
  '_powerLimitWatts'?: "powerLimitWatts";
  '_temperatureCelsius'?: "temperatureCelsius";
  '_uncorrectableErrors'?: "uncorrectableErrors";
  '_idleMs'?: "idleMs";
}

/**
 * The newest sample of a GPU. Values that the driver does not report are absent.
 */
export interface GpuReading__Output {
  'utilizationPercent'?: (number);
  'memoryUsedMib'?: (number);
  'powerWatts'?: (number);
  'powerLimitWatts'?: (number);
  'temperatureCelsius'?: (number);
  /**
   * Memory errors since the driver was loaded.
   */
  'uncorrectableErrors'?: (number);
  /**
   * The slowdowns that the hardware forces, e.g. hw_thermal_slowdown.
   */
  'slowdowns': (string)[];
  /**
   * How long it has computed nothing; 0 while it computes. A kernel that only waits for other ranks computes nothing.
   */
  'idleMs'?: (number);
  '_utilizationPercent'?: "utilizationPercent";
  '_memoryUsedMib'?: "memoryUsedMib";
  '_powerWatts'?: "powerWatts";
  '_powerLimitWatts'?: "powerLimitWatts";
  '_temperatureCelsius'?: "temperatureCelsius";
  '_uncorrectableErrors'?: "uncorrectableErrors";
  '_idleMs'?: "idleMs";
}
