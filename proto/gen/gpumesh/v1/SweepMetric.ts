// Original file: proto/gpumesh/v1/sweeps.proto


export interface SweepMetric {
  /**
   * E.g. val_loss.
   */
  'name'?: (string);
  /**
   * minimize or maximize.
   */
  'goal'?: (string);
}

export interface SweepMetric__Output {
  /**
   * E.g. val_loss.
   */
  'name': (string);
  /**
   * minimize or maximize.
   */
  'goal': (string);
}
