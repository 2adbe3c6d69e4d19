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
  /**
   * The called node refuses or ends the stream while it sends for other transfers.
   */
  'isPrefetch'?: (boolean);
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
  /**
   * The called node refuses or ends the stream while it sends for other transfers.
   */
  'isPrefetch': (boolean);
}
