// Original file: proto/gpumesh/v1/checkpoints.proto


export interface PruneDirectoryRequest {
  'attempt'?: (string);
  /**
   * A folder that has changed since this snapshot stays.
   */
  'generation'?: (number);
  /**
   * As in a manifest.
   */
  'folders'?: (string)[];
}

export interface PruneDirectoryRequest__Output {
  'attempt': (string);
  /**
   * A folder that has changed since this snapshot stays.
   */
  'generation': (number);
  /**
   * As in a manifest.
   */
  'folders': (string)[];
}
