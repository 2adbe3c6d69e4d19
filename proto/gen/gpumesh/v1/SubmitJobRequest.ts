// Original file: proto/gpumesh/v1/submit.proto

import type { Content as _gpumesh_v1_Content, Content__Output as _gpumesh_v1_Content__Output } from '../../gpumesh/v1/Content.ts';
import type { GitCommit as _gpumesh_v1_GitCommit, GitCommit__Output as _gpumesh_v1_GitCommit__Output } from '../../gpumesh/v1/GitCommit.ts';
import type { PythonEnvironment as _gpumesh_v1_PythonEnvironment, PythonEnvironment__Output as _gpumesh_v1_PythonEnvironment__Output } from '../../gpumesh/v1/PythonEnvironment.ts';
import type { UploadedEnvironment as _gpumesh_v1_UploadedEnvironment, UploadedEnvironment__Output as _gpumesh_v1_UploadedEnvironment__Output } from '../../gpumesh/v1/UploadedEnvironment.ts';
import type { Items as _gpumesh_v1_Items, Items__Output as _gpumesh_v1_Items__Output } from '../../gpumesh/v1/Items.ts';
import type { UploadedData as _gpumesh_v1_UploadedData, UploadedData__Output as _gpumesh_v1_UploadedData__Output } from '../../gpumesh/v1/UploadedData.ts';

export interface SubmitJobRequest {
  /**
   * Chosen by the client and unique for each intended job. 8 to 64 characters of [A-Za-z0-9-].
   */
  'requestId'?: (string);
  /**
   * The text of a job file: native YAML or JSON, or Batch AI's job.json. At most 1 MiB.
   */
  'jobFile'?: (string);
  /**
   * Replaces the `array` of the job file, e.g. 0-999%50.
   */
  'array'?: (string);
  /**
   * The values of secrets that the job file only names, from the environment of the submitting user.
   * For `hf://` data sets it also has the user's HF_TOKEN, and HF_ENDPOINT as `hub.endpoint`, which the job itself does not get.
   */
  'secrets'?: ({[key: string]: string});
  /**
   * The folder in which the job's commands start, as PutTree or PutContent has stored it. Each node gets its own copy.
   */
  'code'?: (_gpumesh_v1_Content | null);
  /**
   * The checkout from which the job is submitted.
   */
  'git'?: (_gpumesh_v1_GitCommit | null);
  /**
   * The environment on its nodes in which the job runs. Ignored likewise, and for a job with a container or `setup`.
   */
  'pythonEnvironment'?: (_gpumesh_v1_PythonEnvironment | null);
  /**
   * A copy of python_environment, for nodes that lack it. A job that cannot use it is refused.
   */
  'uploadedEnvironment'?: (_gpumesh_v1_UploadedEnvironment | null);
  /**
   * Makes the job a map: an array with a task for each batch. `array` must be `batches`, or `batches%50`.
   */
  'items'?: (_gpumesh_v1_Items | null);
  /**
   * The folders for the job file's `data` with `upload`.
   */
  'uploadedData'?: (_gpumesh_v1_UploadedData | null);
  /**
   * Without `code`: the real, absolute path of the submit's folder. For a job that starts in an empty folder, it counts
   * as `code.folder` does.
   */
  'submittedFrom'?: (string);
  '_git'?: "git";
  '_pythonEnvironment'?: "pythonEnvironment";
  '_uploadedEnvironment'?: "uploadedEnvironment";
  '_items'?: "items";
  '_uploadedData'?: "uploadedData";
  '_submittedFrom'?: "submittedFrom";
}

export interface SubmitJobRequest__Output {
  /**
   * Chosen by the client and unique for each intended job. 8 to 64 characters of [A-Za-z0-9-].
   */
  'requestId': (string);
  /**
   * The text of a job file: native YAML or JSON, or Batch AI's job.json. At most 1 MiB.
   */
  'jobFile': (string);
  /**
   * Replaces the `array` of the job file, e.g. 0-999%50.
   */
  'array': (string);
  /**
   * The values of secrets that the job file only names, from the environment of the submitting user.
   * For `hf://` data sets it also has the user's HF_TOKEN, and HF_ENDPOINT as `hub.endpoint`, which the job itself does not get.
   */
  'secrets': ({[key: string]: string});
  /**
   * The folder in which the job's commands start, as PutTree or PutContent has stored it. Each node gets its own copy.
   */
  'code': (_gpumesh_v1_Content__Output | null);
  /**
   * The checkout from which the job is submitted.
   */
  'git'?: (_gpumesh_v1_GitCommit__Output | null);
  /**
   * The environment on its nodes in which the job runs. Ignored likewise, and for a job with a container or `setup`.
   */
  'pythonEnvironment'?: (_gpumesh_v1_PythonEnvironment__Output | null);
  /**
   * A copy of python_environment, for nodes that lack it. A job that cannot use it is refused.
   */
  'uploadedEnvironment'?: (_gpumesh_v1_UploadedEnvironment__Output | null);
  /**
   * Makes the job a map: an array with a task for each batch. `array` must be `batches`, or `batches%50`.
   */
  'items'?: (_gpumesh_v1_Items__Output | null);
  /**
   * The folders for the job file's `data` with `upload`.
   */
  'uploadedData'?: (_gpumesh_v1_UploadedData__Output | null);
  /**
   * Without `code`: the real, absolute path of the submit's folder. For a job that starts in an empty folder, it counts
   * as `code.folder` does.
   */
  'submittedFrom'?: (string);
  '_git'?: "git";
  '_pythonEnvironment'?: "pythonEnvironment";
  '_uploadedEnvironment'?: "uploadedEnvironment";
  '_items'?: "items";
  '_uploadedData'?: "uploadedData";
  '_submittedFrom'?: "submittedFrom";
}
