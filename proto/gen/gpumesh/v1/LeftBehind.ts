// Original file: proto/gpumesh/v1/sessions.proto


/**
 * Tells a daemon to exit. Either the mesh was recovered without it, and its data folder belongs to the earlier mesh, or
 * its version is too old for the format of the mesh. The stream ends after this message.
 */
export interface LeftBehind {
  /**
   * One line for the daemon's operator.
   */
  'reason'?: (string);
}

/**
 * Tells a daemon to exit. Either the mesh was recovered without it, and its data folder belongs to the earlier mesh, or
 * its version is too old for the format of the mesh. The stream ends after this message.
 */
export interface LeftBehind__Output {
  /**
   * One line for the daemon's operator.
   */
  'reason': (string);
}
