// Original file: proto/gpumesh/v1/artifacts.proto


export interface ListExpectedRequest {
  /**
   * The last id of the page before.
   */
  'after'?: (string);
}

export interface ListExpectedRequest__Output {
  /**
   * The last id of the page before.
   */
  'after': (string);
}
