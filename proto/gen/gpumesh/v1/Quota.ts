// Original file: proto/gpumesh/v1/quotas.proto


export interface Quota {
  'workspace'?: (string);
  'pool'?: (string);
  'gpus'?: (number);
  'jobs'?: (number);
  'jobsUsed'?: (number);
  'gpusUsed'?: (number | string);
  /**
   * In the quota of a user, which has no workspace.
   */
  'user'?: (string);
  '_gpus'?: "gpus";
  '_jobs'?: "jobs";
}

export interface Quota__Output {
  'workspace': (string);
  'pool': (string);
  'gpus'?: (number);
  'jobs'?: (number);
  'jobsUsed': (number);
  'gpusUsed': (number);
  /**
   * In the quota of a user, which has no workspace.
   */
  'user': (string);
  '_gpus'?: "gpus";
  '_jobs'?: "jobs";
}
