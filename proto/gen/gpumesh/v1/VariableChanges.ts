// Original file: proto/gpumesh/v1/jobs.proto

import type { JobVariable as _gpumesh_v1_JobVariable, JobVariable__Output as _gpumesh_v1_JobVariable__Output } from '../../gpumesh/v1/JobVariable.ts';

export interface VariableChanges {
  /**
   * Each replaces the job's variable or secret of its name.
   */
  'set'?: (_gpumesh_v1_JobVariable)[];
  'unset'?: (string)[];
}

export interface VariableChanges__Output {
  /**
   * Each replaces the job's variable or secret of its name.
   */
  'set': (_gpumesh_v1_JobVariable__Output)[];
  'unset': (string)[];
}
