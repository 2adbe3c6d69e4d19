// Original file: proto/gpumesh/v1/drain.proto


export interface ClearNodesRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  'nodes'?: (string)[];
  /**
   * The repair, or why none was needed: 1 to 500 characters.
   */
  'reason'?: (string);
}

export interface ClearNodesRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  'nodes': (string)[];
  /**
   * The repair, or why none was needed: 1 to 500 characters.
   */
  'reason': (string);
}
