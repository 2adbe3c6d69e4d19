// Original file: proto/gpumesh/v1/content.proto


export interface PutTreeRequest {
  /**
   * Only jobs of the caller may use it.
   */
  'isPrivate'?: (boolean);
  /**
   * It waits a day for its job, and nodes cache it as long for the next edit.
   */
  'isCode'?: (boolean);
}

export interface PutTreeRequest__Output {
  /**
   * Only jobs of the caller may use it.
   */
  'isPrivate': (boolean);
  /**
   * It waits a day for its job, and nodes cache it as long for the next edit.
   */
  'isCode': (boolean);
}
