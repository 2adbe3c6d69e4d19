// Original file: proto/gpumesh/v1/submit.proto

import type { EnvironmentFolder as _gpumesh_v1_EnvironmentFolder, EnvironmentFolder__Output as _gpumesh_v1_EnvironmentFolder__Output } from '../../gpumesh/v1/EnvironmentFolder.ts';

export interface UploadedEnvironment {
  /**
   * Of the machine that it comes from: x64 or arm64.
   */
  'architecture'?: (string);
  /**
   * The environment itself, a venv's base interpreter, and editable installs; at most 64.
   */
  'folders'?: (_gpumesh_v1_EnvironmentFolder)[];
  /**
   * The import roots of editable installs that are in the job's code, relative to it.
   */
  'importPaths'?: (string)[];
  /**
   * The submitter's working directory. A job cannot write there if its node has that path only for the environment.
   */
  'submittedFrom'?: (string);
  '_submittedFrom'?: "submittedFrom";
}

export interface UploadedEnvironment__Output {
  /**
   * Of the machine that it comes from: x64 or arm64.
   */
  'architecture': (string);
  /**
   * The environment itself, a venv's base interpreter, and editable installs; at most 64.
   */
  'folders': (_gpumesh_v1_EnvironmentFolder__Output)[];
  /**
   * The import roots of editable installs that are in the job's code, relative to it.
   */
  'importPaths': (string)[];
  /**
   * The submitter's working directory. A job cannot write there if its node has that path only for the environment.
   */
  'submittedFrom'?: (string);
  '_submittedFrom'?: "submittedFrom";
}
