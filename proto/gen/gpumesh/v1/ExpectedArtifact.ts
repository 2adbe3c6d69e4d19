// Original file: proto/gpumesh/v1/artifacts.proto


export interface ExpectedArtifact {
  'id'?: (string);
  /**
   * chunks, tree, folders or logs.
   */
  'encoding'?: (string);
  /**
   * The catalogue counts on the caller's copy. Otherwise it looks for one.
   */
  'isCounted'?: (boolean);
}

export interface ExpectedArtifact__Output {
  'id': (string);
  /**
   * chunks, tree, folders or logs.
   */
  'encoding': (string);
  /**
   * The catalogue counts on the caller's copy. Otherwise it looks for one.
   */
  'isCounted': (boolean);
}
