// Original file: proto/gpumesh/v1/mesh.proto


export interface DialRequest {
  /**
   * `host:port`, at most 32.
   */
  'addresses'?: (string)[];
  /**
   * From a machine with a copy of the called node's data folder: its address.
   */
  'cloneAddress'?: (string);
}

export interface DialRequest__Output {
  /**
   * `host:port`, at most 32.
   */
  'addresses': (string)[];
  /**
   * From a machine with a copy of the called node's data folder: its address.
   */
  'cloneAddress': (string);
}
