// Original file: proto/gpumesh/v1/content.proto


/**
 * Asks a daemon whether it has a copy of a content or a tree.
 */
export interface HasContentRequest {
  'id'?: (string);
  /**
   * If set, it counts only if a user of this workspace has uploaded it to the node.
   */
  'workspace'?: (string);
  /**
   * If set, it counts only if this user has.
   */
  'user'?: (string);
}

/**
 * Asks a daemon whether it has a copy of a content or a tree.
 */
export interface HasContentRequest__Output {
  'id': (string);
  /**
   * If set, it counts only if a user of this workspace has uploaded it to the node.
   */
  'workspace': (string);
  /**
   * If set, it counts only if this user has.
   */
  'user': (string);
}
