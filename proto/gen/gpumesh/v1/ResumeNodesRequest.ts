// Original file: proto/gpumesh/v1/drain.proto


export interface ResumeNodesRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  /**
   * 1 to 1000.
   */
  'nodes'?: (string)[];
  /**
   * Ends the drain of this pool instead. A node keeps its own drain, and the reply has a remark for it.
   */
  'pool'?: (string);
}

export interface ResumeNodesRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  /**
   * 1 to 1000.
   */
  'nodes': (string)[];
  /**
   * Ends the drain of this pool instead. A node keeps its own drain, and the reply has a remark for it.
   */
  'pool': (string);
}
