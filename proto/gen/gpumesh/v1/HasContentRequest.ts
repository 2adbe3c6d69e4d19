// Original file: proto/gpumesh/v1/content.proto


/**
 * Asks a daemon whether it has a copy of a content or a tree.
 */
export interface HasContentRequest {
  'id'?: (string);
  /**
   * The workspace of `user`; empty for a user of the whole mesh.
   */
  'workspace'?: (string);
  /**
   * If set, it counts only if this user has uploaded it to the node.
   */
  'user'?: (string);
}

/**
 * Asks a daemon whether it has a copy of a content or a tree.
 */
export interface HasContentRequest__Output {
  'id': (string);
  /**
   * The workspace of `user`; empty for a user of the whole mesh.
   */
  'workspace': (string);
  /**
   * If set, it counts only if this user has uploaded it to the node.
   */
  'user': (string);
}
