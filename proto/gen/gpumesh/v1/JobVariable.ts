// Original file: proto/gpumesh/v1/submit.proto


export interface JobVariable {
  'name'?: (string);
  'value'?: (string);
  /**
   * A `$` in the value names no variable.
   */
  'literal'?: (boolean);
  /**
   * Makes it a secret. It also becomes one if it replaces a secret, or if its name looks like a credential.
   */
  'hidden'?: (boolean);
  '_hidden'?: "hidden";
}

export interface JobVariable__Output {
  'name': (string);
  'value': (string);
  /**
   * A `$` in the value names no variable.
   */
  'literal': (boolean);
  /**
   * Makes it a secret. It also becomes one if it replaces a secret, or if its name looks like a credential.
   */
  'hidden'?: (boolean);
  '_hidden'?: "hidden";
}
