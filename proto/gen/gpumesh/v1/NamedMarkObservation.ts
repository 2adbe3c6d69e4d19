// Original file: proto/gpumesh/v1/checkpoints.proto


/**
 * Logs, samples and status files do not count here.
 */
export interface NamedMarkObservation {
  /**
   * The time stamp of the newest finished write of a named file; 0 for none.
   */
  'matchedAt'?: (number | string);
  /**
   * The next save may have begun since.
   */
  'isPassed'?: (boolean);
  /**
   * Changes with each scan that finds a file changed or open.
   */
  'version'?: (number | string);
  'quietMs'?: (number | string);
  /**
   * The match is a mark once all nodes have been quiet for so long.
   */
  'quietMsNeeded'?: (number | string);
  /**
   * Why the job's saves give no marks; empty if nothing is wrong.
   */
  'warning'?: (string);
  /**
   * The time stamp of the newest file that has followed a match without beginning the next save; 0 for none.
   */
  'followedAt'?: (number | string);
  /**
   * The path of the newest match.
   */
  'path'?: (string);
  /**
   * That file is empty, or shorter than a large one before it.
   */
  'isShort'?: (boolean);
}

/**
 * Logs, samples and status files do not count here.
 */
export interface NamedMarkObservation__Output {
  /**
   * The time stamp of the newest finished write of a named file; 0 for none.
   */
  'matchedAt': (number);
  /**
   * The next save may have begun since.
   */
  'isPassed': (boolean);
  /**
   * Changes with each scan that finds a file changed or open.
   */
  'version': (number);
  'quietMs': (number);
  /**
   * The match is a mark once all nodes have been quiet for so long.
   */
  'quietMsNeeded': (number);
  /**
   * Why the job's saves give no marks; empty if nothing is wrong.
   */
  'warning': (string);
  /**
   * The time stamp of the newest file that has followed a match without beginning the next save; 0 for none.
   */
  'followedAt': (number);
  /**
   * The path of the newest match.
   */
  'path': (string);
  /**
   * That file is empty, or shorter than a large one before it.
   */
  'isShort': (boolean);
}
