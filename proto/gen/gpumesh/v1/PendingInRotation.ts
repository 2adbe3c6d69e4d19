// Original file: proto/gpumesh/v1/ca-rotation.proto


/**
 * Something that still depends on the old key.
 */
export interface PendingInRotation {
  /**
   * node, machine, user or api-token.
   */
  'kind'?: (string);
  'name'?: (string);
  /**
   * The leader is about to update it, and nobody has to act.
   */
  'automatic'?: (boolean);
  /**
   * The next step, as text for users.
   */
  'advice'?: (string);
}

/**
 * Something that still depends on the old key.
 */
export interface PendingInRotation__Output {
  /**
   * node, machine, user or api-token.
   */
  'kind': (string);
  'name': (string);
  /**
   * The leader is about to update it, and nobody has to act.
   */
  'automatic': (boolean);
  /**
   * The next step, as text for users.
   */
  'advice': (string);
}
