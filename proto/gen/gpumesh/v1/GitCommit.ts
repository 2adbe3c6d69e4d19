// Original file: proto/gpumesh/v1/submit.proto


export interface GitCommit {
  /**
   * The commit's hash.
   */
  'commit'?: (string);
  /**
   * The checkout has uncommitted changes.
   */
  'dirty'?: (boolean);
}

export interface GitCommit__Output {
  /**
   * The commit's hash.
   */
  'commit': (string);
  /**
   * The checkout has uncommitted changes.
   */
  'dirty': (boolean);
}
