// Original file: proto/gpumesh/v1/quotas.proto


export interface SetQuotaRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  'workspace'?: (string);
  'pool'?: (string);
  /**
   * Give one of these limits or both. A limit that is not given stays as it is. -1 removes the limit.
   */
  'gpus'?: (number);
  /**
   * Counts jobs that start, run or are being stopped.
   */
  'jobs'?: (number);
  /**
   * Instead of a workspace: the quota is for this user's jobs in all workspaces together.
   */
  'user'?: (string);
  '_gpus'?: "gpus";
  '_jobs'?: "jobs";
}

export interface SetQuotaRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  'workspace': (string);
  'pool': (string);
  /**
   * Give one of these limits or both. A limit that is not given stays as it is. -1 removes the limit.
   */
  'gpus'?: (number);
  /**
   * Counts jobs that start, run or are being stopped.
   */
  'jobs'?: (number);
  /**
   * Instead of a workspace: the quota is for this user's jobs in all workspaces together.
   */
  'user': (string);
  '_gpus'?: "gpus";
  '_jobs'?: "jobs";
}
