// Original file: proto/gpumesh/v1/checkpoints.proto


export interface ShareStepReply {
  /**
   * The step that all nodes copy now; empty for none.
   */
  'step'?: (string);
  /**
   * The complete steps whose copies are still needed, the newest last.
   */
  'kept'?: (string)[];
  /**
   * Some node has said lately that it is busy.
   */
  'areBusy'?: (boolean);
}

export interface ShareStepReply__Output {
  /**
   * The step that all nodes copy now; empty for none.
   */
  'step': (string);
  /**
   * The complete steps whose copies are still needed, the newest last.
   */
  'kept': (string)[];
  /**
   * Some node has said lately that it is busy.
   */
  'areBusy': (boolean);
}
