// Original file: proto/gpumesh/v1/directory.proto


/**
 * The list of members that a leader has last sent to a daemon.
 */
export interface KnownMembers {
  /**
   * As in Directory; empty for none.
   */
  'digest'?: (string);
}

/**
 * The list of members that a leader has last sent to a daemon.
 */
export interface KnownMembers__Output {
  /**
   * As in Directory; empty for none.
   */
  'digest': (string);
}
