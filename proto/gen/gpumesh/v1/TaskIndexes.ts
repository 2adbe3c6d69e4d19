// Original file: proto/gpumesh/v1/jobs.proto


export interface TaskIndexes {
  /**
   * Ascending.
   */
  'indexes'?: (number)[];
}

export interface TaskIndexes__Output {
  /**
   * Ascending.
   */
  'indexes': (number)[];
}
