// Original file: proto/gpumesh/v1/content.proto


/**
 * Asks a daemon whether it has a copy of a content or a tree.
 */
export interface HasContentRequest {
  'id'?: (string);
}

/**
 * Asks a daemon whether it has a copy of a content or a tree.
 */
export interface HasContentRequest__Output {
  'id': (string);
}
