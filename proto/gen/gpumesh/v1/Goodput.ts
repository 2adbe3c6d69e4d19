// Original file: proto/gpumesh/v1/jobs.proto

import type { Long } from '@grpc/proto-loader';

/**
 * An estimate of where the time of jobs went.
 */
export interface Goodput {
  'queueMs'?: (number | string | Long);
  /**
   * From placement to start, without the restore of a checkpoint.
   */
  'preparationMs'?: (number | string | Long);
  'restoreMs'?: (number | string | Long);
  'pausedMs'?: (number | string | Long);
  /**
   * Work after the last checkpoint of attempts that were interrupted.
   */
  'repeatedMs'?: (number | string | Long);
  /**
   * The rest, including the program's own starts and saves.
   */
  'usefulMs'?: (number | string | Long);
  /**
   * For the held shares of machines, by their pool's price; 0 without one.
   */
  'cost'?: (number | string);
  'usefulCost'?: (number | string);
  /**
   * The time for which a single job has been idle, up to now or to its end; absent for none.
   */
  'idleMs'?: (number | string | Long);
  '_idleMs'?: "idleMs";
}

/**
 * An estimate of where the time of jobs went.
 */
export interface Goodput__Output {
  'queueMs': (number);
  /**
   * From placement to start, without the restore of a checkpoint.
   */
  'preparationMs': (number);
  'restoreMs': (number);
  'pausedMs': (number);
  /**
   * Work after the last checkpoint of attempts that were interrupted.
   */
  'repeatedMs': (number);
  /**
   * The rest, including the program's own starts and saves.
   */
  'usefulMs': (number);
  /**
   * For the held shares of machines, by their pool's price; 0 without one.
   */
  'cost': (number);
  'usefulCost': (number);
  /**
   * The time for which a single job has been idle, up to now or to its end; absent for none.
   */
  'idleMs'?: (number);
  '_idleMs'?: "idleMs";
}
