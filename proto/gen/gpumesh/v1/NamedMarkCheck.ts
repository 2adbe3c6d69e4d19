// Original file: proto/gpumesh/v1/checkpoints.proto


/**
 * Instants are Unix ms by the storage's clock. Only the node that has found the mark sets the first three fields.
 */
export interface NamedMarkCheck {
  /**
   * The last change of the marked save.
   */
  'savedAt'?: (number | string);
  /**
   * These files may change after it.
   */
  'statusPaths'?: (string)[];
  /**
   * An entry that has gone since the mark, or a new folder; empty for none.
   */
  'changedPath'?: (string);
  /**
   * The last change of each, as this node sees it. Another node's cache may be behind.
   */
  'newestFiles'?: ({[key: string]: number | string});
  /**
   * A file that a rank may be saving; empty for none.
   */
  'openPath'?: (string);
}

/**
 * Instants are Unix ms by the storage's clock. Only the node that has found the mark sets the first three fields.
 */
export interface NamedMarkCheck__Output {
  /**
   * The last change of the marked save.
   */
  'savedAt': (number);
  /**
   * These files may change after it.
   */
  'statusPaths': (string)[];
  /**
   * An entry that has gone since the mark, or a new folder; empty for none.
   */
  'changedPath': (string);
  /**
   * The last change of each, as this node sees it. Another node's cache may be behind.
   */
  'newestFiles': ({[key: string]: number});
  /**
   * A file that a rank may be saving; empty for none.
   */
  'openPath': (string);
}
