// Original file: proto/gpumesh/v1/resume-tests.proto


/**
 * What TestResume would do now.
 */
export interface ResumeTestPlan {
  /**
   * The attempt that it would stop.
   */
  'attempt'?: (number);
  /**
   * The work at risk, in sentences.
   */
  'risks'?: (string)[];
  /**
   * Why the job cannot be stopped yet; empty if it can.
   */
  'waitsFor'?: (string);
}

/**
 * What TestResume would do now.
 */
export interface ResumeTestPlan__Output {
  /**
   * The attempt that it would stop.
   */
  'attempt': (number);
  /**
   * The work at risk, in sentences.
   */
  'risks': (string)[];
  /**
   * Why the job cannot be stopped yet; empty if it can.
   */
  'waitsFor': (string);
}
