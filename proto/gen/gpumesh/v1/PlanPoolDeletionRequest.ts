// Original file: proto/gpumesh/v1/pools.proto


export interface PlanPoolDeletionRequest {
  'pools'?: (string)[];
}

export interface PlanPoolDeletionRequest__Output {
  'pools': (string)[];
}
