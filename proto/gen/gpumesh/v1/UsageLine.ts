// Original file: proto/gpumesh/v1/usage.proto

import type { Goodput as _gpumesh_v1_Goodput, Goodput__Output as _gpumesh_v1_Goodput__Output } from '../../gpumesh/v1/Goodput.ts';

/**
 * The usage of jobs, including removed ones. A job counts on the day on which it ended, and today until then.
 */
export interface UsageLine {
  /**
   * The values of what was asked for, in its order: names, days such as 2026-05-04 (for a week, its Monday), months such as
   * 2026-05. Names are empty for jobs that were removed on days with more than 100 different ones.
   */
  'by'?: (string)[];
  'jobs'?: (number);
  'succeeded'?: (number);
  'gpuHours'?: (number | string);
  'slotHours'?: (number | string);
  /**
   * The share of the sampled GPU time in which the GPUs computed nothing, from 0 to 1; absent without samples.
   */
  'idleShare'?: (number | string);
  'goodput'?: (_gpumesh_v1_Goodput | null);
  /**
   * The time for which machines of pools were paid and had no job. Only in lines by pool or time.
   */
  'idleMachineHours'?: (number | string);
  'idleMachineCost'?: (number | string);
  '_idleShare'?: "idleShare";
  '_goodput'?: "goodput";
  '_idleMachineHours'?: "idleMachineHours";
  '_idleMachineCost'?: "idleMachineCost";
}

/**
 * The usage of jobs, including removed ones. A job counts on the day on which it ended, and today until then.
 */
export interface UsageLine__Output {
  /**
   * The values of what was asked for, in its order: names, days such as 2026-05-04 (for a week, its Monday), months such as
   * 2026-05. Names are empty for jobs that were removed on days with more than 100 different ones.
   */
  'by': (string)[];
  'jobs': (number);
  'succeeded': (number);
  'gpuHours': (number);
  'slotHours': (number);
  /**
   * The share of the sampled GPU time in which the GPUs computed nothing, from 0 to 1; absent without samples.
   */
  'idleShare'?: (number);
  'goodput'?: (_gpumesh_v1_Goodput__Output | null);
  /**
   * The time for which machines of pools were paid and had no job. Only in lines by pool or time.
   */
  'idleMachineHours'?: (number);
  'idleMachineCost'?: (number);
  '_idleShare'?: "idleShare";
  '_goodput'?: "goodput";
  '_idleMachineHours'?: "idleMachineHours";
  '_idleMachineCost'?: "idleMachineCost";
}
