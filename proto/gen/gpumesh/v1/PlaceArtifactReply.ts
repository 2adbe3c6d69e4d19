// Original file: proto/gpumesh/v1/artifacts.proto


export interface PlaceArtifactReply {
  /**
   * For an upload, the candidates for its second copy, the best first. For logs, all other ready holders.
   */
  'nodes'?: (string)[];
  /**
   * The catalogue has the caller's logs from now on.
   */
  'isNew'?: (boolean);
  /**
   * For an upload: the format of the mesh.
   */
  'format'?: (number);
}

export interface PlaceArtifactReply__Output {
  /**
   * For an upload, the candidates for its second copy, the best first. For logs, all other ready holders.
   */
  'nodes': (string)[];
  /**
   * The catalogue has the caller's logs from now on.
   */
  'isNew': (boolean);
  /**
   * For an upload: the format of the mesh.
   */
  'format': (number);
}
