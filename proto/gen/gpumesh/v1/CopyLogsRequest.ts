// Original file: proto/gpumesh/v1/artifacts.proto


export interface CopyLogsRequest {
  /**
   * The node on which jobs have written them.
   */
  'origin'?: (string);
  'to'?: (string);
}

export interface CopyLogsRequest__Output {
  /**
   * The node on which jobs have written them.
   */
  'origin': (string);
  'to': (string);
}
