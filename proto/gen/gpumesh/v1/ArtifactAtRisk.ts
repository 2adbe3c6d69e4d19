// Original file: proto/gpumesh/v1/storage.proto


export interface ArtifactAtRisk {
  /**
   * Such as `the code of job 12`.
   */
  'title'?: (string);
  /**
   * `degraded`: it has too few copies. `unavailable`: none of its holders answers. `lost`: all have left the mesh.
   */
  'state'?: (string);
  'holders'?: (string)[];
}

export interface ArtifactAtRisk__Output {
  /**
   * Such as `the code of job 12`.
   */
  'title': (string);
  /**
   * `degraded`: it has too few copies. `unavailable`: none of its holders answers. `lost`: all have left the mesh.
   */
  'state': (string);
  'holders': (string)[];
}
