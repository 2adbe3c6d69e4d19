// Original file: proto/gpumesh/v1/checkpoints.proto


export interface PinDirectoryReply {
  /**
   * pinned, busy or saving.
   */
  'outcome'?: (string);
}

export interface PinDirectoryReply__Output {
  /**
   * pinned, busy or saving.
   */
  'outcome': (string);
}
