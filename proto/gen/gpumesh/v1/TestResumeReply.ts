// Original file: proto/gpumesh/v1/resume-tests.proto


export interface TestResumeReply {
  /**
   * False if the job runs on because it is not at a mark. Repeat the call once the plan's `waits_for` is empty.
   */
  'isStopped'?: (boolean);
}

export interface TestResumeReply__Output {
  /**
   * False if the job runs on because it is not at a mark. Repeat the call once the plan's `waits_for` is empty.
   */
  'isStopped': (boolean);
}
