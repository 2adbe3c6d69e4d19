// Original file: proto/gpumesh/v1/membership.proto


export interface RemoveNodeRequest {
  /**
   * As in SubmitJobRequest. Each call with the same id reports how far the removal has come.
   */
  'requestId'?: (string);
  'node'?: (string);
  /**
   * Refuse the node before its jobs have stopped and its artifacts have moved.
   */
  'atOnce'?: (boolean);
}

export interface RemoveNodeRequest__Output {
  /**
   * As in SubmitJobRequest. Each call with the same id reports how far the removal has come.
   */
  'requestId': (string);
  'node': (string);
  /**
   * Refuse the node before its jobs have stopped and its artifacts have moved.
   */
  'atOnce': (boolean);
}
