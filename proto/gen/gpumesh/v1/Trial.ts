// Original file: proto/gpumesh/v1/sweeps.proto

import type { Long } from '@grpc/proto-loader';

export interface Trial {
  'sweepId'?: (number | string | Long);
  'index'?: (number);
  'parameters'?: ({[key: string]: string});
  /**
   * The newest value of the sweep's metric; absent before the first. It is text, because it may be NaN or Infinity.
   * The learning curve is the job's file usage/metric.csv.
   */
  'value'?: (string);
  /**
   * The step of that value.
   */
  'step'?: (number | string);
  /**
   * Early stopping ends the trial. Its state becomes cancelled, but it has not failed.
   */
  'stoppedEarly'?: (boolean);
  '_value'?: "value";
  '_step'?: "step";
  '_stoppedEarly'?: "stoppedEarly";
}

export interface Trial__Output {
  'sweepId': (number);
  'index': (number);
  'parameters': ({[key: string]: string});
  /**
   * The newest value of the sweep's metric; absent before the first. It is text, because it may be NaN or Infinity.
   * The learning curve is the job's file usage/metric.csv.
   */
  'value'?: (string);
  /**
   * The step of that value.
   */
  'step'?: (number);
  /**
   * Early stopping ends the trial. Its state becomes cancelled, but it has not failed.
   */
  'stoppedEarly'?: (boolean);
  '_value'?: "value";
  '_step'?: "step";
  '_stoppedEarly'?: "stoppedEarly";
}
