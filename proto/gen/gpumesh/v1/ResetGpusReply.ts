// Original file: proto/gpumesh/v1/gpu-resets.proto


export interface ResetGpusReply {
  'done'?: (boolean);
  /**
   * Why the reset failed, with the next step; empty if it has not.
   */
  'failure'?: (string);
}

export interface ResetGpusReply__Output {
  'done': (boolean);
  /**
   * Why the reset failed, with the next step; empty if it has not.
   */
  'failure': (string);
}
