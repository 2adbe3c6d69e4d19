// Original file: proto/gpumesh/v1/artifacts.proto


export interface PlaceArtifactRequest {
  /**
   * The digest of an upload, or the id of results; empty for the caller's logs.
   */
  'id'?: (string);
  /**
   * Holders that take no more of those logs, and should be replaced. For results, the nodes that were tried.
   */
  'failing'?: (string)[];
}

export interface PlaceArtifactRequest__Output {
  /**
   * The digest of an upload, or the id of results; empty for the caller's logs.
   */
  'id': (string);
  /**
   * Holders that take no more of those logs, and should be replaced. For results, the nodes that were tried.
   */
  'failing': (string)[];
}
