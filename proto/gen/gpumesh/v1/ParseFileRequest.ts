// Original file: proto/gpumesh/v1/submit.proto


export interface ParseFileRequest {
  /**
   * The text of a job file or a sweep file. Its faults are left to the submit.
   */
  'file'?: (string);
}

export interface ParseFileRequest__Output {
  /**
   * The text of a job file or a sweep file. Its faults are left to the submit.
   */
  'file': (string);
}
