// Original file: proto/gpumesh/v1/pools.proto

import type { PoolPlan as _gpumesh_v1_PoolPlan, PoolPlan__Output as _gpumesh_v1_PoolPlan__Output } from '../../gpumesh/v1/PoolPlan.ts';
import type { PoolMachine as _gpumesh_v1_PoolMachine, PoolMachine__Output as _gpumesh_v1_PoolMachine__Output } from '../../gpumesh/v1/PoolMachine.ts';
import type { BusyGpus as _gpumesh_v1_BusyGpus, BusyGpus__Output as _gpumesh_v1_BusyGpus__Output } from '../../gpumesh/v1/BusyGpus.ts';

export interface Pool {
  'name'?: (string);
  'nodes'?: (number);
  /**
   * How many of these nodes take jobs.
   */
  'ready'?: (number);
  'gpus'?: (number);
  /**
   * The command line of its set-up task; empty for none.
   */
  'setupTask'?: (string);
  /**
   * The names of its health checks.
   */
  'healthChecks'?: (string)[];
  /**
   * Which machines the mesh makes for the pool; absent if it makes none.
   */
  'plan'?: (_gpumesh_v1_PoolPlan | null);
  'machines'?: (_gpumesh_v1_PoolMachine)[];
  /**
   * Why the pool gets no machines at present; empty if it does.
   */
  'trouble'?: (string);
  /**
   * The pool goes with its last machine.
   */
  'leaving'?: (boolean);
  /**
   * Where jobs find what its nodes mount for all of them, below GPUMESH_MOUNT_ROOT.
   */
  'volumes'?: (string)[];
  /**
   * need or arrival: whether the size of a job counts in the order of the queue.
   */
  'order'?: (string);
  /**
   * How many of its GPUs are allocated, in whole or in part.
   */
  'gpusUsed'?: (number);
  /**
   * The defaults of the pool file as a JSON object, and its limits as text; absent without both.
   */
  'defaultsJson'?: (string);
  'limits'?: (string);
  /**
   * `fair`, and the minimum run time of an attempt, if the pool has `preemption: fair`; else absent.
   */
  'preemption'?: (string);
  'minRunSeconds'?: (number);
  /**
   * Absent while no job holds a GPU.
   */
  'busyGpus'?: (_gpumesh_v1_BusyGpus | null);
  /**
   * The names of the variables that it gives to its jobs.
   */
  'variables'?: (string)[];
  /**
   * Its jobs may have secrets with `expand`. False only if the mesh's `format` is too old for that.
   */
  'expandsSecrets'?: (boolean);
  /**
   * The pool has a drain that ResumeNodes ends. The own drains of its nodes do not count.
   */
  'drained'?: (boolean);
  /**
   * Of its present machines, each at the price of its kind and choice. Absent if a price is not known.
   */
  'costPerHour'?: (number | string);
  '_gpusUsed'?: "gpusUsed";
  '_defaultsJson'?: "defaultsJson";
  '_limits'?: "limits";
  '_preemption'?: "preemption";
  '_minRunSeconds'?: "minRunSeconds";
  '_busyGpus'?: "busyGpus";
  '_drained'?: "drained";
  '_costPerHour'?: "costPerHour";
}

export interface Pool__Output {
  'name': (string);
  'nodes': (number);
  /**
   * How many of these nodes take jobs.
   */
  'ready': (number);
  'gpus': (number);
  /**
   * The command line of its set-up task; empty for none.
   */
  'setupTask': (string);
  /**
   * The names of its health checks.
   */
  'healthChecks': (string)[];
  /**
   * Which machines the mesh makes for the pool; absent if it makes none.
   */
  'plan': (_gpumesh_v1_PoolPlan__Output | null);
  'machines': (_gpumesh_v1_PoolMachine__Output)[];
  /**
   * Why the pool gets no machines at present; empty if it does.
   */
  'trouble': (string);
  /**
   * The pool goes with its last machine.
   */
  'leaving': (boolean);
  /**
   * Where jobs find what its nodes mount for all of them, below GPUMESH_MOUNT_ROOT.
   */
  'volumes': (string)[];
  /**
   * need or arrival: whether the size of a job counts in the order of the queue.
   */
  'order': (string);
  /**
   * How many of its GPUs are allocated, in whole or in part.
   */
  'gpusUsed'?: (number);
  /**
   * The defaults of the pool file as a JSON object, and its limits as text; absent without both.
   */
  'defaultsJson'?: (string);
  'limits'?: (string);
  /**
   * `fair`, and the minimum run time of an attempt, if the pool has `preemption: fair`; else absent.
   */
  'preemption'?: (string);
  'minRunSeconds'?: (number);
  /**
   * Absent while no job holds a GPU.
   */
  'busyGpus'?: (_gpumesh_v1_BusyGpus__Output | null);
  /**
   * The names of the variables that it gives to its jobs.
   */
  'variables': (string)[];
  /**
   * Its jobs may have secrets with `expand`. False only if the mesh's `format` is too old for that.
   */
  'expandsSecrets': (boolean);
  /**
   * The pool has a drain that ResumeNodes ends. The own drains of its nodes do not count.
   */
  'drained'?: (boolean);
  /**
   * Of its present machines, each at the price of its kind and choice. Absent if a price is not known.
   */
  'costPerHour'?: (number);
  '_gpusUsed'?: "gpusUsed";
  '_defaultsJson'?: "defaultsJson";
  '_limits'?: "limits";
  '_preemption'?: "preemption";
  '_minRunSeconds'?: "minRunSeconds";
  '_busyGpus'?: "busyGpus";
  '_drained'?: "drained";
  '_costPerHour'?: "costPerHour";
}
