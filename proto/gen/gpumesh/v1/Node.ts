// Original file: proto/gpumesh/v1/nodes.proto

import type { Gpu as _gpumesh_v1_Gpu, Gpu__Output as _gpumesh_v1_Gpu__Output } from '../../gpumesh/v1/Gpu.ts';
import type { Interface as _gpumesh_v1_Interface, Interface__Output as _gpumesh_v1_Interface__Output } from '../../gpumesh/v1/Interface.ts';
import type { Drain as _gpumesh_v1_Drain, Drain__Output as _gpumesh_v1_Drain__Output } from '../../gpumesh/v1/Drain.ts';
import type { HeldShare as _gpumesh_v1_HeldShare, HeldShare__Output as _gpumesh_v1_HeldShare__Output } from '../../gpumesh/v1/HeldShare.ts';
import type { Reservation as _gpumesh_v1_Reservation, Reservation__Output as _gpumesh_v1_Reservation__Output } from '../../gpumesh/v1/Reservation.ts';
import type { Clearing as _gpumesh_v1_Clearing, Clearing__Output as _gpumesh_v1_Clearing__Output } from '../../gpumesh/v1/Clearing.ts';
import type { VolumeSupport as _gpumesh_v1_VolumeSupport, VolumeSupport__Output as _gpumesh_v1_VolumeSupport__Output } from '../../gpumesh/v1/VolumeSupport.ts';
import type { RdmaPort as _gpumesh_v1_RdmaPort, RdmaPort__Output as _gpumesh_v1_RdmaPort__Output } from '../../gpumesh/v1/RdmaPort.ts';
import type { Long } from '@grpc/proto-loader';

export interface Node {
  'name'?: (string);
  'number'?: (number | string | Long);
  /**
   * joining, preparing, idle, busy, draining, unhealthy or lost.
   */
  'state'?: (string);
  'reason'?: (string);
  'address'?: (string);
  'pool'?: (string);
  'spot'?: (boolean);
  'version'?: (string);
  /**
   * voter, learner or client. `leader` says whether it leads.
   */
  'raftRole'?: (string);
  'leader'?: (boolean);
  'cpus'?: (number);
  'memoryMib'?: (number | string | Long);
  'slots'?: (number);
  'slotsUsed'?: (number);
  'driver'?: (string);
  'gpus'?: (_gpumesh_v1_Gpu)[];
  'interfaces'?: (_gpumesh_v1_Interface)[];
  'jobs'?: (number | string | Long)[];
  'sinceMs'?: (number | string | Long);
  /**
   * Set while the node is drained and takes no new jobs.
   */
  'drain'?: (_gpumesh_v1_Drain | null);
  /**
   * The time since the node last renewed its lease; -1 if it is not known, or if no renewal is expected.
   */
  'silentMs'?: (number | string | Long);
  /**
   * The resources that each job uses on this node, in the order of `jobs`.
   */
  'shares'?: (_gpumesh_v1_HeldShare)[];
  /**
   * KEY=VALUE. Jobs can choose nodes by their labels.
   */
  'labels'?: (string)[];
  /**
   * Set until the reservation is over.
   */
  'reservation'?: (_gpumesh_v1_Reservation | null);
  /**
   * The last confirmation that the node was checked, see ClearNodes.
   */
  'cleared'?: (_gpumesh_v1_Clearing | null);
  /**
   * The part of memory_mib that jobs can get, and the part that is reserved for the present jobs.
   */
  'memoryForJobsMib'?: (number | string | Long);
  'memoryUsedMib'?: (number | string | Long);
  /**
   * How much memory each process of a job may lock; -1 for all of it. Network cards need locked memory for direct access.
   */
  'lockableMemoryKib'?: (number | string | Long);
  /**
   * Which kinds of volumes it can mount; empty if its daemon does not say.
   */
  'volumes'?: (_gpumesh_v1_VolumeSupport)[];
  /**
   * Set if `slots_used` is rounded up, because jobs have parts of slots.
   */
  'exactSlotsUsed'?: (number | string);
  'rdmaPorts'?: (_gpumesh_v1_RdmaPort)[];
  /**
   * Whether the daemon is root and may mount.
   */
  'canMount'?: (boolean);
  /**
   * Of its CPUs: x64 or arm64. Empty if its daemon does not say.
   */
  'architecture'?: (string);
  /**
   * Its HTTPS port, such as https://10.0.0.4:7481. Absent if it has none, or if its daemon does not say.
   */
  'httpsUrl'?: (string);
  /**
   * Set if a word tells users more than `state`: drained (it is draining, and has no jobs) or reserved (it is idle).
   */
  'displayState'?: (string);
  /**
   * Set if there is more to say than `reason`: the deadline of its drain, or its reservation.
   */
  'displayReason'?: (string);
  '_exactSlotsUsed'?: "exactSlotsUsed";
  '_canMount'?: "canMount";
  '_httpsUrl'?: "httpsUrl";
  '_displayState'?: "displayState";
  '_displayReason'?: "displayReason";
}

export interface Node__Output {
  'name': (string);
  'number': (number);
  /**
   * joining, preparing, idle, busy, draining, unhealthy or lost.
   */
  'state': (string);
  'reason': (string);
  'address': (string);
  'pool': (string);
  'spot': (boolean);
  'version': (string);
  /**
   * voter, learner or client. `leader` says whether it leads.
   */
  'raftRole': (string);
  'leader': (boolean);
  'cpus': (number);
  'memoryMib': (number);
  'slots': (number);
  'slotsUsed': (number);
  'driver': (string);
  'gpus': (_gpumesh_v1_Gpu__Output)[];
  'interfaces': (_gpumesh_v1_Interface__Output)[];
  'jobs': (number)[];
  'sinceMs': (number);
  /**
   * Set while the node is drained and takes no new jobs.
   */
  'drain': (_gpumesh_v1_Drain__Output | null);
  /**
   * The time since the node last renewed its lease; -1 if it is not known, or if no renewal is expected.
   */
  'silentMs': (number);
  /**
   * The resources that each job uses on this node, in the order of `jobs`.
   */
  'shares': (_gpumesh_v1_HeldShare__Output)[];
  /**
   * KEY=VALUE. Jobs can choose nodes by their labels.
   */
  'labels': (string)[];
  /**
   * Set until the reservation is over.
   */
  'reservation': (_gpumesh_v1_Reservation__Output | null);
  /**
   * The last confirmation that the node was checked, see ClearNodes.
   */
  'cleared': (_gpumesh_v1_Clearing__Output | null);
  /**
   * The part of memory_mib that jobs can get, and the part that is reserved for the present jobs.
   */
  'memoryForJobsMib': (number);
  'memoryUsedMib': (number);
  /**
   * How much memory each process of a job may lock; -1 for all of it. Network cards need locked memory for direct access.
   */
  'lockableMemoryKib': (number);
  /**
   * Which kinds of volumes it can mount; empty if its daemon does not say.
   */
  'volumes': (_gpumesh_v1_VolumeSupport__Output)[];
  /**
   * Set if `slots_used` is rounded up, because jobs have parts of slots.
   */
  'exactSlotsUsed'?: (number);
  'rdmaPorts': (_gpumesh_v1_RdmaPort__Output)[];
  /**
   * Whether the daemon is root and may mount.
   */
  'canMount'?: (boolean);
  /**
   * Of its CPUs: x64 or arm64. Empty if its daemon does not say.
   */
  'architecture': (string);
  /**
   * Its HTTPS port, such as https://10.0.0.4:7481. Absent if it has none, or if its daemon does not say.
   */
  'httpsUrl'?: (string);
  /**
   * Set if a word tells users more than `state`: drained (it is draining, and has no jobs) or reserved (it is idle).
   */
  'displayState'?: (string);
  /**
   * Set if there is more to say than `reason`: the deadline of its drain, or its reservation.
   */
  'displayReason'?: (string);
  '_exactSlotsUsed'?: "exactSlotsUsed";
  '_canMount'?: "canMount";
  '_httpsUrl'?: "httpsUrl";
  '_displayState'?: "displayState";
  '_displayReason'?: "displayReason";
}
