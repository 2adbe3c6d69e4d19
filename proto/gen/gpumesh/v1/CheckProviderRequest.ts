// Original file: proto/gpumesh/v1/pools.proto


export interface CheckProviderRequest {
  'name'?: (string);
}

export interface CheckProviderRequest__Output {
  'name': (string);
}
