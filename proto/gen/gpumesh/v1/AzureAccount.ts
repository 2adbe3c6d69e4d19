// Original file: proto/gpumesh/v1/pools.proto


/**
 * See `gpumesh provider azure --help`. What is left empty has its default.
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
}

/**
 * See `gpumesh provider azure --help`. What is left empty has its default.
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
}
