// Original file: proto/gpumesh/v1/pools.proto


/**
 * See `gpumesh provider azure --help`. Empty fields have their defaults.
 */
export interface AzureAccount {
  'subnet'?: (string);
  'resourceGroup'?: (string);
  'location'?: (string);
  'tenant'?: (string);
  'client'?: (string);
  'image'?: (string);
  'diskGib'?: (number);
  'sshKey'?: (string);
  'endpoint'?: (string);
  'authority'?: (string);
  /**
   * Log in as the leader's VM, without a tenant or a secret.
   */
  'managedIdentity'?: (boolean);
  'metadataUrl'?: (string);
  '_managedIdentity'?: "managedIdentity";
  '_metadataUrl'?: "metadataUrl";
}

/**
 * See `gpumesh provider azure --help`. Empty fields have their defaults.
 */
export interface AzureAccount__Output {
  'subnet': (string);
  'resourceGroup': (string);
  'location': (string);
  'tenant': (string);
  'client': (string);
  'image': (string);
  'diskGib': (number);
  'sshKey': (string);
  'endpoint': (string);
  'authority': (string);
  /**
   * Log in as the leader's VM, without a tenant or a secret.
   */
  'managedIdentity'?: (boolean);
  'metadataUrl'?: (string);
  '_managedIdentity'?: "managedIdentity";
  '_metadataUrl'?: "metadataUrl";
}
