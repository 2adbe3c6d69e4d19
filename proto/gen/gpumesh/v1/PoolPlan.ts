// Original file: proto/gpumesh/v1/pools.proto

import type { PoolChoices as _gpumesh_v1_PoolChoices, PoolChoices__Output as _gpumesh_v1_PoolChoices__Output } from '../../gpumesh/v1/PoolChoices.ts';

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
  /**
   * The VM image, as the provider names it. Here and below, an empty value restores the provider's default.
   */
  'image'?: (string);
  /**
   * The size of the boot disk.
   */
  'diskGib'?: (number);
  /**
   * Azure: PUBLISHER:PRODUCT:NAME of a marketplace image with terms.
   */
  'imagePlan'?: (string);
  /**
   * Azure: Standard or TrustedLaunch.
   */
  'securityType'?: (string);
  /**
   * Azure: the name of a flexible scale set in the VMs' resource group.
   */
  'scaleSet'?: (string);
  /**
   * Azure: use SR-IOV for Ethernet.
   */
  'acceleratedNetworking'?: (boolean);
  /**
   * The folder on each VM for jobs and artifacts.
   */
  'scratch'?: (string);
  /**
   * Azure: the name of an availability set in the VMs' resource group. Not for spot VMs.
   */
  'availabilitySet'?: (string);
  /**
   * By default the same as price_per_hour.
   */
  'spotPricePerHour'?: (number | string);
  /**
   * In a shortage, idle machines stay for so long while a gang waits for more. 0 gives a part of a new gang back at once.
   */
  'gangWaitSeconds'?: (number);
  /**
   * A change replaces all of them.
   */
  'choices'?: (_gpumesh_v1_PoolChoices | null);
  /**
   * A new machine powers off after so long without a leader; 0 for never.
   */
  'powerOffAfterSeconds'?: (number);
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
  '_image'?: "image";
  '_diskGib'?: "diskGib";
  '_imagePlan'?: "imagePlan";
  '_securityType'?: "securityType";
  '_scaleSet'?: "scaleSet";
  '_acceleratedNetworking'?: "acceleratedNetworking";
  '_scratch'?: "scratch";
  '_availabilitySet'?: "availabilitySet";
  '_spotPricePerHour'?: "spotPricePerHour";
  '_gangWaitSeconds'?: "gangWaitSeconds";
  '_choices'?: "choices";
  '_powerOffAfterSeconds'?: "powerOffAfterSeconds";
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
  /**
   * The VM image, as the provider names it. Here and below, an empty value restores the provider's default.
   */
  'image'?: (string);
  /**
   * The size of the boot disk.
   */
  'diskGib'?: (number);
  /**
   * Azure: PUBLISHER:PRODUCT:NAME of a marketplace image with terms.
   */
  'imagePlan'?: (string);
  /**
   * Azure: Standard or TrustedLaunch.
   */
  'securityType'?: (string);
  /**
   * Azure: the name of a flexible scale set in the VMs' resource group.
   */
  'scaleSet'?: (string);
  /**
   * Azure: use SR-IOV for Ethernet.
   */
  'acceleratedNetworking'?: (boolean);
  /**
   * The folder on each VM for jobs and artifacts.
   */
  'scratch'?: (string);
  /**
   * Azure: the name of an availability set in the VMs' resource group. Not for spot VMs.
   */
  'availabilitySet'?: (string);
  /**
   * By default the same as price_per_hour.
   */
  'spotPricePerHour'?: (number);
  /**
   * In a shortage, idle machines stay for so long while a gang waits for more. 0 gives a part of a new gang back at once.
   */
  'gangWaitSeconds'?: (number);
  /**
   * A change replaces all of them.
   */
  'choices'?: (_gpumesh_v1_PoolChoices__Output | null);
  /**
   * A new machine powers off after so long without a leader; 0 for never.
   */
  'powerOffAfterSeconds'?: (number);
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
  '_image'?: "image";
  '_diskGib'?: "diskGib";
  '_imagePlan'?: "imagePlan";
  '_securityType'?: "securityType";
  '_scaleSet'?: "scaleSet";
  '_acceleratedNetworking'?: "acceleratedNetworking";
  '_scratch'?: "scratch";
  '_availabilitySet'?: "availabilitySet";
  '_spotPricePerHour'?: "spotPricePerHour";
  '_gangWaitSeconds'?: "gangWaitSeconds";
  '_choices'?: "choices";
  '_powerOffAfterSeconds'?: "powerOffAfterSeconds";
}
