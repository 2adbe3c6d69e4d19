// Original file: proto/gpumesh/v1/checkpoints.proto


export interface GrantTransferRequest {
  /**
   * Its name in the called node's block store.
   */
  'tree'?: (string);
}

export interface GrantTransferRequest__Output {
  /**
   * Its name in the called node's block store.
   */
  'tree': (string);
}
