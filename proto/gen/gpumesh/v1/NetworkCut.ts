// Original file: proto/gpumesh/v1/jobs.proto


/**
 * The node `from` cannot reach the node `to`.
 */
export interface NetworkCut {
  'from'?: (string);
  'to'?: (string);
}

/**
 * The node `from` cannot reach the node `to`.
 */
export interface NetworkCut__Output {
  'from': (string);
  'to': (string);
}
