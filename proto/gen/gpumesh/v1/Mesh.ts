// Original file: proto/gpumesh/v1/overview.proto

import type { IdleJob as _gpumesh_v1_IdleJob, IdleJob__Output as _gpumesh_v1_IdleJob__Output } from '../../gpumesh/v1/IdleJob.ts';
import type { GpuActivity as _gpumesh_v1_GpuActivity, GpuActivity__Output as _gpumesh_v1_GpuActivity__Output } from '../../gpumesh/v1/GpuActivity.ts';
import type { Long } from '@grpc/proto-loader';

export interface Mesh {
  'id'?: (string);
  'leader'?: (string);
  'term'?: (number | string | Long);
  /**
   * Index of the newest applied command.
   */
  'applied'?: (number | string | Long);
  'voters'?: (string)[];
  'nodesByState'?: ({[key: string]: number});
  'jobsByState'?: ({[key: string]: number});
  'gpus'?: (number);
  'gpusUsed'?: (number);
  'slots'?: (number);
  'slotsUsed'?: (number);
  'version'?: (string);
  /**
   * The mesh needs the testimony of half of these to give up a lost node. While the set changes, this is the old one.
   */
  'witnesses'?: (string)[];
  /**
   * At most 100, the largest first.
   */
  'idleJobs'?: (_gpumesh_v1_IdleJob)[];
  /**
   * The caller's role: reader, contributor, operator or owner.
   */
  'role'?: (string);
  /**
   * The only workspace that the role is for; empty for all.
   */
  'workspace'?: (string);
  /**
   * Set if `slots_used` is rounded up, because jobs have parts of slots.
   */
  'exactSlotsUsed'?: (number | string);
  /**
   * The same for jobs without GPUs.
   */
  'idleCpuJobs'?: (_gpumesh_v1_IdleJob)[];
  /**
   * Whether users and workspaces are isolated from each other.
   */
  'userIsolation'?: (boolean);
  /**
   * The number of users and API tokens that may submit jobs, but have no rights on the machines.
   */
  'confinedUsers'?: (number);
  'gpuActivity'?: (_gpumesh_v1_GpuActivity | null);
  /**
   * Contributors may change only their own jobs and data sets; absent if they may change all.
   */
  'ownJobsOnly'?: (boolean);
  /**
   * The caller's name.
   */
  'caller'?: (string);
  /**
   * As `nodes_by_state`, but by the `display_state` of the nodes that have one. Empty if the leader does not say.
   */
  'nodesByDisplayState'?: ({[key: string]: number});
  /**
   * The data format in force: the newest that all nodes understand. It rises when the last node is upgraded. Absent if the leader does not say.
   */
  'format'?: (number);
  '_exactSlotsUsed'?: "exactSlotsUsed";
  '_userIsolation'?: "userIsolation";
  '_confinedUsers'?: "confinedUsers";
  '_gpuActivity'?: "gpuActivity";
  '_ownJobsOnly'?: "ownJobsOnly";
  '_caller'?: "caller";
  '_format'?: "format";
}

export interface Mesh__Output {
  'id': (string);
  'leader': (string);
  'term': (number);
  /**
   * Index of the newest applied command.
   */
  'applied': (number);
  'voters': (string)[];
  'nodesByState': ({[key: string]: number});
  'jobsByState': ({[key: string]: number});
  'gpus': (number);
  'gpusUsed': (number);
  'slots': (number);
  'slotsUsed': (number);
  'version': (string);
  /**
   * The mesh needs the testimony of half of these to give up a lost node. While the set changes, this is the old one.
   */
  'witnesses': (string)[];
  /**
   * At most 100, the largest first.
   */
  'idleJobs': (_gpumesh_v1_IdleJob__Output)[];
  /**
   * The caller's role: reader, contributor, operator or owner.
   */
  'role': (string);
  /**
   * The only workspace that the role is for; empty for all.
   */
  'workspace': (string);
  /**
   * Set if `slots_used` is rounded up, because jobs have parts of slots.
   */
  'exactSlotsUsed'?: (number);
  /**
   * The same for jobs without GPUs.
   */
  'idleCpuJobs': (_gpumesh_v1_IdleJob__Output)[];
  /**
   * Whether users and workspaces are isolated from each other.
   */
  'userIsolation'?: (boolean);
  /**
   * The number of users and API tokens that may submit jobs, but have no rights on the machines.
   */
  'confinedUsers'?: (number);
  'gpuActivity'?: (_gpumesh_v1_GpuActivity__Output | null);
  /**
   * Contributors may change only their own jobs and data sets; absent if they may change all.
   */
  'ownJobsOnly'?: (boolean);
  /**
   * The caller's name.
   */
  'caller'?: (string);
  /**
   * As `nodes_by_state`, but by the `display_state` of the nodes that have one. Empty if the leader does not say.
   */
  'nodesByDisplayState': ({[key: string]: number});
  /**
   * The data format in force: the newest that all nodes understand. It rises when the last node is upgraded. Absent if the leader does not say.
   */
  'format'?: (number);
  '_exactSlotsUsed'?: "exactSlotsUsed";
  '_userIsolation'?: "userIsolation";
  '_confinedUsers'?: "confinedUsers";
  '_gpuActivity'?: "gpuActivity";
  '_ownJobsOnly'?: "ownJobsOnly";
  '_caller'?: "caller";
  '_format'?: "format";
}
