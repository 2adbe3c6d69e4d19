// Original file: proto/gpumesh/v1/storage.proto

import type { StorageUse as _gpumesh_v1_StorageUse, StorageUse__Output as _gpumesh_v1_StorageUse__Output } from '../../gpumesh/v1/StorageUse.ts';
import type { ArtifactAtRisk as _gpumesh_v1_ArtifactAtRisk, ArtifactAtRisk__Output as _gpumesh_v1_ArtifactAtRisk__Output } from '../../gpumesh/v1/ArtifactAtRisk.ts';
import type { CheckpointProblem as _gpumesh_v1_CheckpointProblem, CheckpointProblem__Output as _gpumesh_v1_CheckpointProblem__Output } from '../../gpumesh/v1/CheckpointProblem.ts';
import type { DiskUse as _gpumesh_v1_DiskUse, DiskUse__Output as _gpumesh_v1_DiskUse__Output } from '../../gpumesh/v1/DiskUse.ts';

export interface Storage {
  /**
   * Each copy counts. Logs have no size here, and results that were never copied are left out.
   */
  'kinds'?: (_gpumesh_v1_StorageUse)[];
  /**
   * The name is empty for what all workspaces share.
   */
  'workspaces'?: (_gpumesh_v1_StorageUse)[];
  'nodes'?: (_gpumesh_v1_StorageUse)[];
  /**
   * The artifacts that lack a copy, those with the fewest first; 100 at most.
   */
  'atRisk'?: (_gpumesh_v1_ArtifactAtRisk)[];
  /**
   * How many there are in all.
   */
  'atRiskCount'?: (number);
  /**
   * The running jobs that a restart may set back; 100 at most.
   */
  'checkpointProblems'?: (_gpumesh_v1_CheckpointProblem)[];
  /**
   * By the user of the job or data set; the name is empty for the rest.
   */
  'users'?: (_gpumesh_v1_StorageUse)[];
  'diskUse'?: (_gpumesh_v1_DiskUse | null);
  '_diskUse'?: "diskUse";
}

export interface Storage__Output {
  /**
   * Each copy counts. Logs have no size here, and results that were never copied are left out.
   */
  'kinds': (_gpumesh_v1_StorageUse__Output)[];
  /**
   * The name is empty for what all workspaces share.
   */
  'workspaces': (_gpumesh_v1_StorageUse__Output)[];
  'nodes': (_gpumesh_v1_StorageUse__Output)[];
  /**
   * The artifacts that lack a copy, those with the fewest first; 100 at most.
   */
  'atRisk': (_gpumesh_v1_ArtifactAtRisk__Output)[];
  /**
   * How many there are in all.
   */
  'atRiskCount': (number);
  /**
   * The running jobs that a restart may set back; 100 at most.
   */
  'checkpointProblems': (_gpumesh_v1_CheckpointProblem__Output)[];
  /**
   * By the user of the job or data set; the name is empty for the rest.
   */
  'users': (_gpumesh_v1_StorageUse__Output)[];
  'diskUse'?: (_gpumesh_v1_DiskUse__Output | null);
  '_diskUse'?: "diskUse";
}
