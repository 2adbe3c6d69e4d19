// Original file: proto/gpumesh/v1/pools.proto


export interface GetPoolFileRequest {
  'pool'?: (string);
}

export interface GetPoolFileRequest__Output {
  'pool': (string);
}
