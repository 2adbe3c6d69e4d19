// Original file: proto/gpumesh/v1/pools.proto


export interface EditPoolFileRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  'pool'?: (string);
  /**
   * Each as PROPERTY=VALUE, such as limits.time=72h. The value null removes the property. All of them apply, or none.
   */
  'settings'?: (string)[];
}

export interface EditPoolFileRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  'pool': (string);
  /**
   * Each as PROPERTY=VALUE, such as limits.time=72h. The value null removes the property. All of them apply, or none.
   */
  'settings': (string)[];
}
