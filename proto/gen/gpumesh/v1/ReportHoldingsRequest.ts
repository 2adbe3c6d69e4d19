// Original file: proto/gpumesh/v1/artifacts.proto


export interface ReportHoldingsRequest {
  /**
   * Counted, but absent or damaged.
   */
  'missing'?: (string)[];
  /**
   * Not counted, but whole.
   */
  'found'?: (string)[];
  /**
   * The labels of the caller's checkpoints.
   */
  'labelsJson'?: (string)[];
}

export interface ReportHoldingsRequest__Output {
  /**
   * Counted, but absent or damaged.
   */
  'missing': (string)[];
  /**
   * Not counted, but whole.
   */
  'found': (string)[];
  /**
   * The labels of the caller's checkpoints.
   */
  'labelsJson': (string)[];
}
