// Original file: proto/gpumesh/v1/submit.proto


export interface JobVariable {
  'name'?: (string);
  'value'?: (string);
  /**
   * A `$` in the value names no variable.
   */
  'literal'?: (boolean);
}

export interface JobVariable__Output {
  'name': (string);
  'value': (string);
  /**
   * A `$` in the value names no variable.
   */
  'literal': (boolean);
}
