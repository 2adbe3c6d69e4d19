// Original file: proto/gpumesh/v1/content.proto


/**
 * Asks a daemon to get a content from another one, and to keep it.
 */
export interface KeepContentRequest {
  'id'?: (string);
  'from'?: (string);
}

/**
 * Asks a daemon to get a content from another one, and to keep it.
 */
export interface KeepContentRequest__Output {
  'id': (string);
  'from': (string);
}
