// Original file: proto/gpumesh/v1/overview.proto


export interface Finding {
  /**
   * error, warning or note.
   */
  'grade'?: (string);
  'what'?: (string);
  /**
   * The consequence.
   */
  'why'?: (string);
  /**
   * The next step, with its command if there is one.
   */
  'cure'?: (string);
}

export interface Finding__Output {
  /**
   * error, warning or note.
   */
  'grade': (string);
  'what': (string);
  /**
   * The consequence.
   */
  'why': (string);
  /**
   * The next step, with its command if there is one.
   */
  'cure': (string);
}
