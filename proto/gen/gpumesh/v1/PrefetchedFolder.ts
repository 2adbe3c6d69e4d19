// Original file: proto/gpumesh/v1/prefetch.proto


/**
 * A data set, or a folder of an uploaded environment.
 */
export interface PrefetchedFolder {
  'name'?: (string);
  /**
   * For an environment: the user who must have uploaded it.
   */
  'owner'?: (string);
  /**
   * For a data set: it belongs to a workspace or job.
   */
  'isPrivate'?: (boolean);
  /**
   * The nodes that fetch it at the same time.
   */
  'gang'?: (string)[];
}

/**
 * A data set, or a folder of an uploaded environment.
 */
export interface PrefetchedFolder__Output {
  'name': (string);
  /**
   * For an environment: the user who must have uploaded it.
   */
  'owner': (string);
  /**
   * For a data set: it belongs to a workspace or job.
   */
  'isPrivate': (boolean);
  /**
   * The nodes that fetch it at the same time.
   */
  'gang': (string)[];
}
