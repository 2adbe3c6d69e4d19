// Original file: proto/gpumesh/v1/results.proto

import type { JobFile as _gpumesh_v1_JobFile, JobFile__Output as _gpumesh_v1_JobFile__Output } from '../../gpumesh/v1/JobFile.ts';
import type { JobSidecar as _gpumesh_v1_JobSidecar, JobSidecar__Output as _gpumesh_v1_JobSidecar__Output } from '../../gpumesh/v1/JobSidecar.ts';

/**
 * Some files of one node. A node without files sends one message without files.
 */
export interface JobFiles {
  'node'?: (string);
  'files'?: (_gpumesh_v1_JobFile)[];
  /**
   * Why this node's files are not all known; empty if they are.
   */
  'fault'?: (string);
  /**
   * The working directory of a job that ran in place. At most its checkpoint directory is listed.
   */
  'inPlace'?: (string);
  /**
   * Identifies the listed checkpoint; empty for other files.
   */
  'checkpoint'?: (string);
  /**
   * The node rebooted before it had synced the attempt's files, so the newest may be truncated or missing.
   */
  'mayBeTruncated'?: (boolean);
  /**
   * The paths of those files that were changed on the node after the attempt. They are read unchecked.
   */
  'edited'?: (string)[];
  /**
   * The listed attempt; absent for a checkpoint.
   */
  'attempt'?: (number);
  /**
   * The job started in an empty folder, so a download puts its `code/logs` and the like beside the folders of those names.
   */
  'startedEmpty'?: (boolean);
  /**
   * Only of a main component: the job's other components, whose files are listed and read by their own numbers.
   */
  'sidecars'?: (_gpumesh_v1_JobSidecar)[];
  '_attempt'?: "attempt";
}

/**
 * Some files of one node. A node without files sends one message without files.
 */
export interface JobFiles__Output {
  'node': (string);
  'files': (_gpumesh_v1_JobFile__Output)[];
  /**
   * Why this node's files are not all known; empty if they are.
   */
  'fault': (string);
  /**
   * The working directory of a job that ran in place. At most its checkpoint directory is listed.
   */
  'inPlace': (string);
  /**
   * Identifies the listed checkpoint; empty for other files.
   */
  'checkpoint': (string);
  /**
   * The node rebooted before it had synced the attempt's files, so the newest may be truncated or missing.
   */
  'mayBeTruncated': (boolean);
  /**
   * The paths of those files that were changed on the node after the attempt. They are read unchecked.
   */
  'edited': (string)[];
  /**
   * The listed attempt; absent for a checkpoint.
   */
  'attempt'?: (number);
  /**
   * The job started in an empty folder, so a download puts its `code/logs` and the like beside the folders of those names.
   */
  'startedEmpty': (boolean);
  /**
   * Only of a main component: the job's other components, whose files are listed and read by their own numbers.
   */
  'sidecars': (_gpumesh_v1_JobSidecar__Output)[];
  '_attempt'?: "attempt";
}
