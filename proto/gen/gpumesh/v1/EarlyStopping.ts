// Original file: proto/gpumesh/v1/sweeps.proto


export interface EarlyStopping {
  /**
   * The step at which trials are first compared.
   */
  'firstRung'?: (number | string);
  /**
   * One in this many trials passes a rung. The next rung is at this many times the step.
   */
  'divisor'?: (number);
}

export interface EarlyStopping__Output {
  /**
   * The step at which trials are first compared.
   */
  'firstRung': (number);
  /**
   * One in this many trials passes a rung. The next rung is at this many times the step.
   */
  'divisor': (number);
}
