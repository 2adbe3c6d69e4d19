// Original file: proto/gpumesh/v1/pools.proto


export interface SetPoolRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  'pool'?: (string);
  /**
   * YAML or JSON, as described in docs/reference/pool-file.md. It replaces the previous file.
   */
  'poolFile'?: (string);
}

export interface SetPoolRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  'pool': (string);
  /**
   * YAML or JSON, as described in docs/reference/pool-file.md. It replaces the previous file.
   */
  'poolFile': (string);
}
