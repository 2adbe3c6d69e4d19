// Original file: proto/gpumesh/v1/jobs.proto


export interface ChangeJobReply {
  /**
   * Names the user and the unsaved work, if it ends the attempts of another user.
   */
  'remark'?: (string);
  '_remark'?: "remark";
}

export interface ChangeJobReply__Output {
  /**
   * Names the user and the unsaved work, if it ends the attempts of another user.
   */
  'remark'?: (string);
  '_remark'?: "remark";
}
