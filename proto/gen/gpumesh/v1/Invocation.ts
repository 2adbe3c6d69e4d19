// Original file: proto/gpumesh/v1/jobs.proto

import type { PythonEnvironment as _gpumesh_v1_PythonEnvironment, PythonEnvironment__Output as _gpumesh_v1_PythonEnvironment__Output } from '../../gpumesh/v1/PythonEnvironment.ts';
import type { GitCommit as _gpumesh_v1_GitCommit, GitCommit__Output as _gpumesh_v1_GitCommit__Output } from '../../gpumesh/v1/GitCommit.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * The command of a job, and where it runs.
 */
export interface Invocation {
  /**
   * Without the options that gpumesh gives to launchers.
   */
  'command'?: (string);
  /**
   * The folder in which the job runs in place; empty if it runs in a folder of its own.
   */
  'workingDirectory'?: (string);
  /**
   * Each node runs it in a copy of the uploaded folder.
   */
  'onCopy'?: (boolean);
  'pythonEnvironment'?: (_gpumesh_v1_PythonEnvironment | null);
  'git'?: (_gpumesh_v1_GitCommit | null);
  /**
   * The container's image, and the command line that sets up the job's environment.
   */
  'image'?: (string);
  'setup'?: (string);
  /**
   * Appended to the command of an attempt that restores a checkpoint.
   */
  'resumeArgs'?: (string);
  /**
   * Its nodes get a copy of that environment.
   */
  'environmentUploaded'?: (boolean);
  /**
   * The jobs whose files it starts with. When a sweep ends, its best trial takes its place.
   */
  'inputsFrom'?: (number | string | Long)[];
  /**
   * The digest that all nodes and attempts of a job use, or the id of a local image; absent until the job was prepared.
   */
  'imageDigest'?: (string);
  /**
   * Says that a node has used another image.
   */
  'imageWarning'?: (string);
  /**
   * `image` with that digest, if a registry has it.
   */
  'pinnedImage'?: (string);
  '_imageDigest'?: "imageDigest";
  '_imageWarning'?: "imageWarning";
  '_pinnedImage'?: "pinnedImage";
}

/**
 * The command of a job, and where it runs.
 */
export interface Invocation__Output {
  /**
   * Without the options that gpumesh gives to launchers.
   */
  'command': (string);
  /**
   * The folder in which the job runs in place; empty if it runs in a folder of its own.
   */
  'workingDirectory': (string);
  /**
   * Each node runs it in a copy of the uploaded folder.
   */
  'onCopy': (boolean);
  'pythonEnvironment': (_gpumesh_v1_PythonEnvironment__Output | null);
  'git': (_gpumesh_v1_GitCommit__Output | null);
  /**
   * The container's image, and the command line that sets up the job's environment.
   */
  'image': (string);
  'setup': (string);
  /**
   * Appended to the command of an attempt that restores a checkpoint.
   */
  'resumeArgs': (string);
  /**
   * Its nodes get a copy of that environment.
   */
  'environmentUploaded': (boolean);
  /**
   * The jobs whose files it starts with. When a sweep ends, its best trial takes its place.
   */
  'inputsFrom': (number)[];
  /**
   * The digest that all nodes and attempts of a job use, or the id of a local image; absent until the job was prepared.
   */
  'imageDigest'?: (string);
  /**
   * Says that a node has used another image.
   */
  'imageWarning'?: (string);
  /**
   * `image` with that digest, if a registry has it.
   */
  'pinnedImage'?: (string);
  '_imageDigest'?: "imageDigest";
  '_imageWarning'?: "imageWarning";
  '_pinnedImage'?: "pinnedImage";
}
