// Original file: proto/gpumesh/v1/pools.proto

import type { ExemptJobs as _gpumesh_v1_ExemptJobs, ExemptJobs__Output as _gpumesh_v1_ExemptJobs__Output } from '../../gpumesh/v1/ExemptJobs.ts';

/**
 * The GPUs that the jobs of a pool hold. Half a GPU counts as 0.5.
 */
export interface BusyGpus {
  'total'?: (number | string);
  /**
   * Those of jobs that resume, and that `preemption: fair` may therefore stop.
   */
  'resumable'?: (number | string);
  /**
   * The other jobs, by user and reason: the 20 groups with the most GPUs.
   */
  'exempt'?: (_gpumesh_v1_ExemptJobs)[];
}

/**
 * The GPUs that the jobs of a pool hold. Half a GPU counts as 0.5.
 */
export interface BusyGpus__Output {
  'total': (number);
  /**
   * Those of jobs that resume, and that `preemption: fair` may therefore stop.
   */
  'resumable': (number);
  /**
   * The other jobs, by user and reason: the 20 groups with the most GPUs.
   */
  'exempt': (_gpumesh_v1_ExemptJobs__Output)[];
}
