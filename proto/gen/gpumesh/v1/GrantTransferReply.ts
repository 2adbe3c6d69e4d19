// Original file: proto/gpumesh/v1/checkpoints.proto


export interface GrantTransferReply {
  /**
   * Lets the caller read the tree's blocks over one connection to the server name `transfer.gpumesh`. Valid for 30 s.
   */
  'grant'?: (string);
}

export interface GrantTransferReply__Output {
  /**
   * Lets the caller read the tree's blocks over one connection to the server name `transfer.gpumesh`. Valid for 30 s.
   */
  'grant': (string);
}
