// Original file: proto/gpumesh/v1/checkpoints.proto


export interface DirectoryRequest {
  /**
   * Job and attempt, such as 12.1.
   */
  'attempt'?: (string);
}

export interface DirectoryRequest__Output {
  /**
   * Job and attempt, such as 12.1.
   */
  'attempt': (string);
}
