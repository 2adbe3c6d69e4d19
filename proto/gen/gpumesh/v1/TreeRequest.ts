// Original file: proto/gpumesh/v1/checkpoints.proto


export interface TreeRequest {
  'id'?: (string);
  /**
   * For KeepTree: the nodes that have it.
   */
  'from'?: (string)[];
  /**
   * For KeepTree: the job and the record, if the tree is a checkpoint.
   */
  'labelJson'?: (string);
}

export interface TreeRequest__Output {
  'id': (string);
  /**
   * For KeepTree: the nodes that have it.
   */
  'from': (string)[];
  /**
   * For KeepTree: the job and the record, if the tree is a checkpoint.
   */
  'labelJson': (string);
}
