// Original file: proto/gpumesh/v1/pools.proto


export interface GetPoolFileReply {
  /**
   * YAML that SetPool takes. It has the names of secrets, and never their values.
   */
  'poolFile'?: (string);
}

export interface GetPoolFileReply__Output {
  /**
   * YAML that SetPool takes. It has the names of secrets, and never their values.
   */
  'poolFile': (string);
}
