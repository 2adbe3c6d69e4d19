// Original file: proto/gpumesh/v1/drain.proto


export interface MoveNodeRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  'node'?: (string);
  /**
   * It need not exist yet.
   */
  'pool'?: (string);
}

export interface MoveNodeRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  'node': (string);
  /**
   * It need not exist yet.
   */
  'pool': (string);
}
