// Original file: proto/gpumesh/v1/checkpoints.proto


export interface CaptureDirectoryRequest {
  'attempt'?: (string);
  /**
   * The snapshot becomes the tree ATTEMPT.GENERATION.
   */
  'generation'?: (number);
  /**
   * mark, quiet or exit.
   */
  'at'?: (string);
  /**
   * As observed.
   */
  'version'?: (number | string);
}

export interface CaptureDirectoryRequest__Output {
  'attempt': (string);
  /**
   * The snapshot becomes the tree ATTEMPT.GENERATION.
   */
  'generation': (number);
  /**
   * mark, quiet or exit.
   */
  'at': (string);
  /**
   * As observed.
   */
  'version': (number);
}
