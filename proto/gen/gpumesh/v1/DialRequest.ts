// Original file: proto/gpumesh/v1/mesh.proto


export interface DialRequest {
  /**
   * `host:port`, at most 32.
   */
  'addresses'?: (string)[];
}

export interface DialRequest__Output {
  /**
   * `host:port`, at most 32.
   */
  'addresses': (string)[];
}
