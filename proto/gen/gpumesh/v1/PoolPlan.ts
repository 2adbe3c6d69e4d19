// Original file: proto/gpumesh/v1/pools.proto


export interface PoolPlan {
  /**
   * The provider that makes the machines. By default the only provider that the mesh has.
   */
  'provider'?: (string);
  /**
   * The provider's name for such a machine.
   */
  'size'?: (string);
  'gpus'?: (number);
  /**
   * For example NVIDIA A100 80GB PCIe.
   */
  'gpuName'?: (string);
  'cpus'?: (number);
  'memoryMib'?: (number);
  'pricePerHour'?: (number | string);
  /**
   * How many machines the mesh makes at least and at most.
   */
  'dedicatedLeast'?: (number);
  'dedicatedMost'?: (number);
  'spotLeast'?: (number);
  'spotMost'?: (number);
  /**
   * A machine that no job needs for this long goes.
   */
  'idleSeconds'?: (number);
  /**
   * Users with a role for another workspace cannot use the pool. Empty if everybody can.
   */
  'workspace'?: (string);
  '_provider'?: "provider";
  '_size'?: "size";
  '_gpus'?: "gpus";
  '_gpuName'?: "gpuName";
  '_cpus'?: "cpus";
  '_memoryMib'?: "memoryMib";
  '_pricePerHour'?: "pricePerHour";
  '_dedicatedLeast'?: "dedicatedLeast";
  '_dedicatedMost'?: "dedicatedMost";
  '_spotLeast'?: "spotLeast";
  '_spotMost'?: "spotMost";
  '_idleSeconds'?: "idleSeconds";
  '_workspace'?: "workspace";
}

export interface PoolPlan__Output {
  /**
   * The provider that makes the machines. By default the only provider that the mesh has.
   */
  'provider'?: (string);
  /**
   * The provider's name for such a machine.
   */
  'size'?: (string);
  'gpus'?: (number);
  /**
   * For example NVIDIA A100 80GB PCIe.
   */
  'gpuName'?: (string);
  'cpus'?: (number);
  'memoryMib'?: (number);
  'pricePerHour'?: (number);
  /**
   * How many machines the mesh makes at least and at most.
   */
  'dedicatedLeast'?: (number);
  'dedicatedMost'?: (number);
  'spotLeast'?: (number);
  'spotMost'?: (number);
  /**
   * A machine that no job needs for this long goes.
   */
  'idleSeconds'?: (number);
  /**
   * Users with a role for another workspace cannot use the pool. Empty if everybody can.
   */
  'workspace'?: (string);
  '_provider'?: "provider";
  '_size'?: "size";
  '_gpus'?: "gpus";
  '_gpuName'?: "gpuName";
  '_cpus'?: "cpus";
  '_memoryMib'?: "memoryMib";
  '_pricePerHour'?: "pricePerHour";
  '_dedicatedLeast'?: "dedicatedLeast";
  '_dedicatedMost'?: "dedicatedMost";
  '_spotLeast'?: "spotLeast";
  '_spotMost'?: "spotMost";
  '_idleSeconds'?: "idleSeconds";
  '_workspace'?: "workspace";
}
