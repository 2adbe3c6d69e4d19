// Original file: proto/gpumesh/v1/jobs.proto


export interface AttemptPart {
  'node'?: (string);
  'gpus'?: (string)[];
  'slots'?: (number);
  /**
   * assigned, prepared, started, exited, stopped or lost; empty for a past attempt.
   */
  'progress'?: (string);
  /**
   * The commands with logs on this node, e.g. `task-0`.
   */
  'commands'?: (string)[];
  /**
   * As in HeldShare.
   */
  'gpuPart'?: (string);
  /**
   * The interface through which its ranks talk to other nodes; empty for a past attempt, and if it is not known.
   */
  'interface'?: (string);
  'address'?: (string);
  /**
   * The RDMA ports that NCCL may use there: `all`, `none`, or names separated by commas, e.g. mlx5_0:1. `GID 3` follows
   * if their RoCE addresses have a common index.
   */
  'rdma'?: (string);
  /**
   * The file that tells NCCL how GPUs and network adapters are linked; empty for a past attempt, and if there is none.
   */
  'topologyFile'?: (string);
  /**
   * Before the start: the step that takes long. After it: what has been idle for long, e.g. `rank 3 has done nothing
   * since ...`.
   */
  'activity'?: (string);
  /**
   * Set if `slots` is rounded up, because jobs have parts of slots.
   */
  'exactSlots'?: (number | string);
  /**
   * The node may give its GPUs and slots to other jobs, and still replicates the attempt's last checkpoint.
   */
  'isReleased'?: (boolean);
  '_exactSlots'?: "exactSlots";
  '_isReleased'?: "isReleased";
}

export interface AttemptPart__Output {
  'node': (string);
  'gpus': (string)[];
  'slots': (number);
  /**
   * assigned, prepared, started, exited, stopped or lost; empty for a past attempt.
   */
  'progress': (string);
  /**
   * The commands with logs on this node, e.g. `task-0`.
   */
  'commands': (string)[];
  /**
   * As in HeldShare.
   */
  'gpuPart': (string);
  /**
   * The interface through which its ranks talk to other nodes; empty for a past attempt, and if it is not known.
   */
  'interface': (string);
  'address': (string);
  /**
   * The RDMA ports that NCCL may use there: `all`, `none`, or names separated by commas, e.g. mlx5_0:1. `GID 3` follows
   * if their RoCE addresses have a common index.
   */
  'rdma': (string);
  /**
   * The file that tells NCCL how GPUs and network adapters are linked; empty for a past attempt, and if there is none.
   */
  'topologyFile': (string);
  /**
   * Before the start: the step that takes long. After it: what has been idle for long, e.g. `rank 3 has done nothing
   * since ...`.
   */
  'activity': (string);
  /**
   * Set if `slots` is rounded up, because jobs have parts of slots.
   */
  'exactSlots'?: (number);
  /**
   * The node may give its GPUs and slots to other jobs, and still replicates the attempt's last checkpoint.
   */
  'isReleased'?: (boolean);
  '_exactSlots'?: "exactSlots";
  '_isReleased'?: "isReleased";
}
