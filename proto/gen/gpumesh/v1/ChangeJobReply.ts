// Original file: proto/gpumesh/v1/jobs.proto


export interface ChangeJobReply {
  /**
   * Names the user and the unsaved work, if it ends the attempts of another user. For a release after a restore, names the
   * nodes that have not reported their checkpoints. For a new time limit, names a planned stop that the running job may meet.
   */
  'remark'?: (string);
  '_remark'?: "remark";
}

export interface ChangeJobReply__Output {
  /**
   * Names the user and the unsaved work, if it ends the attempts of another user. For a release after a restore, names the
   * nodes that have not reported their checkpoints. For a new time limit, names a planned stop that the running job may meet.
   */
  'remark'?: (string);
  '_remark'?: "remark";
}
