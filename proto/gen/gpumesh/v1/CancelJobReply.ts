// Original file: proto/gpumesh/v1/jobs.proto


export interface CancelJobReply {
  /**
   * Names the user and the unsaved work, if it ends the attempts of another user, and the waiting jobs that end with it.
   */
  'remark'?: (string);
  /**
   * For a job that has already succeeded or failed, and so is not cancelled: its outcome, and why it has not ended yet.
   */
  'tooLate'?: (string);
  '_remark'?: "remark";
  '_tooLate'?: "tooLate";
}

export interface CancelJobReply__Output {
  /**
   * Names the user and the unsaved work, if it ends the attempts of another user, and the waiting jobs that end with it.
   */
  'remark'?: (string);
  /**
   * For a job that has already succeeded or failed, and so is not cancelled: its outcome, and why it has not ended yet.
   */
  'tooLate'?: (string);
  '_remark'?: "remark";
  '_tooLate'?: "tooLate";
}
