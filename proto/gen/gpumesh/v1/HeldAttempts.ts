// Original file: proto/gpumesh/v1/artifacts.proto


export interface HeldAttempts {
  /**
   * Those that have left results on the caller, such as `12.1`.
   */
  'names'?: (string)[];
}

export interface HeldAttempts__Output {
  /**
   * Those that have left results on the caller, such as `12.1`.
   */
  'names': (string)[];
}
