// Original file: proto/gpumesh/v1/pools.proto

import type { AzureAccount as _gpumesh_v1_AzureAccount, AzureAccount__Output as _gpumesh_v1_AzureAccount__Output } from '../../gpumesh/v1/AzureAccount.ts';

/**
 * Programs that make, delete and list machines, as described in docs/operating/providers.md.
 */
export interface Provider {
  'name'?: (string);
  'create'?: (string);
  'delete'?: (string);
  'list'?: (string);
  /**
   * Secrets of the mesh that the programs get as variables: the secret of each variable.
   */
  'secrets'?: ({[key: string]: string});
  /**
   * Instead of the programs. `secrets` then has AZURE_CLIENT_SECRET.
   */
  'azure'?: (_gpumesh_v1_AzureAccount | null);
}

/**
 * Programs that make, delete and list machines, as described in docs/operating/providers.md.
 */
export interface Provider__Output {
  'name': (string);
  'create': (string);
  'delete': (string);
  'list': (string);
  /**
   * Secrets of the mesh that the programs get as variables: the secret of each variable.
   */
  'secrets': ({[key: string]: string});
  /**
   * Instead of the programs. `secrets` then has AZURE_CLIENT_SECRET.
   */
  'azure': (_gpumesh_v1_AzureAccount__Output | null);
}
