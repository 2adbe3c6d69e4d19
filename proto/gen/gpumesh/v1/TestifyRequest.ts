// Original file: proto/gpumesh/v1/witnesses.proto


export interface TestifyRequest {
  'nodes'?: (string)[];
}

export interface TestifyRequest__Output {
  'nodes': (string)[];
}
