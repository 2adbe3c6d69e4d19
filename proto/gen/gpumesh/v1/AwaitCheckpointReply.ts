// Original file: proto/gpumesh/v1/job-folders.proto


/**
 * Without `source` and `ended_as`, nothing has happened for some seconds: call again with `after`.
 */
export interface AwaitCheckpointReply {
  /**
   * As in the request, or the number that its absence has meant.
   */
  'after'?: (number);
  /**
   * The next declared save that the job has. The job has replaced those between `after` and this one.
   */
  'number'?: (number);
  /**
   * That save as a job file's `data.from` takes it, such as `job://12@save3/out/checkpoint-800`.
   */
  'source'?: (string);
  /**
   * The state of a job that has ended, and has no further save.
   */
  'endedAs'?: (string);
}

/**
 * Without `source` and `ended_as`, nothing has happened for some seconds: call again with `after`.
 */
export interface AwaitCheckpointReply__Output {
  /**
   * As in the request, or the number that its absence has meant.
   */
  'after': (number);
  /**
   * The next declared save that the job has. The job has replaced those between `after` and this one.
   */
  'number': (number);
  /**
   * That save as a job file's `data.from` takes it, such as `job://12@save3/out/checkpoint-800`.
   */
  'source': (string);
  /**
   * The state of a job that has ended, and has no further save.
   */
  'endedAs': (string);
}
