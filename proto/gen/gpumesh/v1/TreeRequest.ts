// Original file: proto/gpumesh/v1/checkpoints.proto


export interface TreeRequest {
  'id'?: (string);
  /**
   * For KeepTree: the nodes that have it.
   */
  'from'?: (string)[];
}

export interface TreeRequest__Output {
  'id': (string);
  /**
   * For KeepTree: the nodes that have it.
   */
  'from': (string)[];
}
