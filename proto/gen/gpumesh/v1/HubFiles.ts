// Original file: proto/gpumesh/v1/hub.proto


/**
 * Chosen files of one commit.
 */
export interface HubFiles {
  /**
   * Jobs with one key share a download.
   */
  'key'?: (string);
  /**
   * The tree of these very files, if the mesh has had one.
   */
  'sameTree'?: (string);
  /**
   * Trees of other commits or patterns of the repository.
   */
  'otherTrees'?: (string)[];
  '_sameTree'?: "sameTree";
}

/**
 * Chosen files of one commit.
 */
export interface HubFiles__Output {
  /**
   * Jobs with one key share a download.
   */
  'key': (string);
  /**
   * The tree of these very files, if the mesh has had one.
   */
  'sameTree'?: (string);
  /**
   * Trees of other commits or patterns of the repository.
   */
  'otherTrees': (string)[];
  '_sameTree'?: "sameTree";
}
