// Original file: proto/gpumesh/v1/checkpoints.proto


export interface SaveObservation {
  /**
   * The job may have begun a save since its last declared one.
   */
  'isBegun'?: (boolean);
  /**
   * The directory against that of the last touch of the mark file: same, added, changed or missed.
   */
  'touch'?: (string);
  /**
   * How many touches in a row were missed.
   */
  'missedCount'?: (number);
  /**
   * The entry that has begun that save; empty if there is none, or it is not known.
   */
  'begunPath'?: (string);
}

export interface SaveObservation__Output {
  /**
   * The job may have begun a save since its last declared one.
   */
  'isBegun': (boolean);
  /**
   * The directory against that of the last touch of the mark file: same, added, changed or missed.
   */
  'touch': (string);
  /**
   * How many touches in a row were missed.
   */
  'missedCount': (number);
  /**
   * The entry that has begun that save; empty if there is none, or it is not known.
   */
  'begunPath': (string);
}
