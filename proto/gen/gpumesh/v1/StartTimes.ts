// Original file: proto/gpumesh/v1/waits.proto

import type { Long } from '@grpc/proto-loader';

/**
 * When a job will start, Unix ms. Half of the jobs start within the first interval, and nine in ten within the second.
 */
export interface StartTimes {
  'halfFromMs'?: (number | string | Long);
  'halfToMs'?: (number | string | Long);
  'nineInTenFromMs'?: (number | string | Long);
  'nineInTenToMs'?: (number | string | Long);
}

/**
 * When a job will start, Unix ms. Half of the jobs start within the first interval, and nine in ten within the second.
 */
export interface StartTimes__Output {
  'halfFromMs': (number);
  'halfToMs': (number);
  'nineInTenFromMs': (number);
  'nineInTenToMs': (number);
}
