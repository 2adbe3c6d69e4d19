// Original file: proto/gpumesh/v1/checkpoints.proto


export interface GrantTransferRequest {
  /**
   * Its name in the called node's block store.
   */
  'tree'?: (string);
  /**
   * Asks for this one of the transfer processes.
   */
  'lane'?: (number);
}

export interface GrantTransferRequest__Output {
  /**
   * Its name in the called node's block store.
   */
  'tree': (string);
  /**
   * Asks for this one of the transfer processes.
   */
  'lane': (number);
}
