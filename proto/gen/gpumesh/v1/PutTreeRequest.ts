// Original file: proto/gpumesh/v1/content.proto


export interface PutTreeRequest {
  /**
   * Only jobs of the caller may use it.
   */
  'isPrivate'?: (boolean);
}

export interface PutTreeRequest__Output {
  /**
   * Only jobs of the caller may use it.
   */
  'isPrivate': (boolean);
}
