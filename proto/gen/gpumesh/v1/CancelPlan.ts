// Original file: proto/gpumesh/v1/jobs.proto


export interface CancelPlan {
  /**
   * The waiting jobs that would end with it, in the words of CancelJobReply's remark; absent for none.
   */
  'remark'?: (string);
  '_remark'?: "remark";
}

export interface CancelPlan__Output {
  /**
   * The waiting jobs that would end with it, in the words of CancelJobReply's remark; absent for none.
   */
  'remark'?: (string);
  '_remark'?: "remark";
}
