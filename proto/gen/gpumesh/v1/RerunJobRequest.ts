// Original file: proto/gpumesh/v1/submit.proto

import type { JobVariable as _gpumesh_v1_JobVariable, JobVariable__Output as _gpumesh_v1_JobVariable__Output } from '../../gpumesh/v1/JobVariable.ts';
import type { Long } from '@grpc/proto-loader';

export interface RerunJobRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  'jobId'?: (number | string | Long);
  /**
   * As in ResubmitJobRequest.
   */
  'failed'?: (boolean);
  /**
   * The new job starts from the last checkpoint of the earlier one.
   */
  'resume'?: (boolean);
  /**
   * As in ResumeJobRequest; implies `resume`.
   */
  'resumeArgs'?: (string);
  /**
   * Properties of a job file, each as `PROPERTY=VALUE`.
   */
  'set'?: (string)[];
  /**
   * Each replaces the job's variable or secret of its name.
   */
  'env'?: (_gpumesh_v1_JobVariable)[];
  /**
   * A shell command line that replaces the job's command.
   */
  'command'?: (string);
  /**
   * The new job starts from the checkpoint that was kept for this attempt of the earlier one; implies `resume`.
   */
  'attempt'?: (number);
  /**
   * For `hf://` data sets: the user's HF_TOKEN. It replaces the job's token only if `hub_endpoint` is the job's.
   */
  'hubToken'?: (string);
  /**
   * The user's HF_ENDPOINT; absent for the hub itself.
   */
  'hubEndpoint'?: (string);
  /**
   * The caller is about to cancel the earlier job. The call is refused if another job waits to resume that.
   */
  'replaces'?: (boolean);
  '_command'?: "command";
  '_attempt'?: "attempt";
  '_hubToken'?: "hubToken";
  '_hubEndpoint'?: "hubEndpoint";
  '_replaces'?: "replaces";
}

export interface RerunJobRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  'jobId': (number);
  /**
   * As in ResubmitJobRequest.
   */
  'failed': (boolean);
  /**
   * The new job starts from the last checkpoint of the earlier one.
   */
  'resume': (boolean);
  /**
   * As in ResumeJobRequest; implies `resume`.
   */
  'resumeArgs': (string);
  /**
   * Properties of a job file, each as `PROPERTY=VALUE`.
   */
  'set': (string)[];
  /**
   * Each replaces the job's variable or secret of its name.
   */
  'env': (_gpumesh_v1_JobVariable__Output)[];
  /**
   * A shell command line that replaces the job's command.
   */
  'command'?: (string);
  /**
   * The new job starts from the checkpoint that was kept for this attempt of the earlier one; implies `resume`.
   */
  'attempt'?: (number);
  /**
   * For `hf://` data sets: the user's HF_TOKEN. It replaces the job's token only if `hub_endpoint` is the job's.
   */
  'hubToken'?: (string);
  /**
   * The user's HF_ENDPOINT; absent for the hub itself.
   */
  'hubEndpoint'?: (string);
  /**
   * The caller is about to cancel the earlier job. The call is refused if another job waits to resume that.
   */
  'replaces'?: (boolean);
  '_command'?: "command";
  '_attempt'?: "attempt";
  '_hubToken'?: "hubToken";
  '_hubEndpoint'?: "hubEndpoint";
  '_replaces'?: "replaces";
}
