// Original file: proto/gpumesh/v1/checkpoints.proto


export interface ReportCheckpointReply {
  /**
   * The job's checkpoints, the newest last.
   */
  'stepsJson'?: (string);
  /**
   * The nodes that could hold the second copy of the next one, the best first.
   */
  'candidates'?: (string)[];
  /**
   * For each of those nodes, the candidates for its part's second copy.
   */
  'partnersJson'?: (string);
  /**
   * No node of the attempt has stopped its part or lost it.
   */
  'hasAllNodes'?: (boolean);
  /**
   * Always set: the mesh chooses among snapshots by their labels.
   */
  'readsLabels'?: (boolean);
}

export interface ReportCheckpointReply__Output {
  /**
   * The job's checkpoints, the newest last.
   */
  'stepsJson': (string);
  /**
   * The nodes that could hold the second copy of the next one, the best first.
   */
  'candidates': (string)[];
  /**
   * For each of those nodes, the candidates for its part's second copy.
   */
  'partnersJson': (string);
  /**
   * No node of the attempt has stopped its part or lost it.
   */
  'hasAllNodes': (boolean);
  /**
   * Always set: the mesh chooses among snapshots by their labels.
   */
  'readsLabels': (boolean);
}
