// Original file: proto/gpumesh/v1/pools.proto

import type { OpenExport as _gpumesh_v1_OpenExport, OpenExport__Output as _gpumesh_v1_OpenExport__Output } from '../../gpumesh/v1/OpenExport.ts';

export interface PlanPoolDeletionReply {
  /**
   * The artifacts that only the machines of these pools have.
   */
  'lastCopies'?: (string)[];
  /**
   * Of the whole mesh: those of ended jobs, and those of running jobs that need these machines. At most 1000.
   */
  'exports'?: (_gpumesh_v1_OpenExport)[];
  /**
   * How many jobs run on these machines, and how many are queued for these pools.
   */
  'runningJobs'?: (number);
  'queuedJobs'?: (number);
  '_runningJobs'?: "runningJobs";
  '_queuedJobs'?: "queuedJobs";
}

export interface PlanPoolDeletionReply__Output {
  /**
   * The artifacts that only the machines of these pools have.
   */
  'lastCopies': (string)[];
  /**
   * Of the whole mesh: those of ended jobs, and those of running jobs that need these machines. At most 1000.
   */
  'exports': (_gpumesh_v1_OpenExport__Output)[];
  /**
   * How many jobs run on these machines, and how many are queued for these pools.
   */
  'runningJobs'?: (number);
  'queuedJobs'?: (number);
  '_runningJobs'?: "runningJobs";
  '_queuedJobs'?: "queuedJobs";
}
