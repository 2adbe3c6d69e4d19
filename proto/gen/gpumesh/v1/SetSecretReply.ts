// Original file: proto/gpumesh/v1/secrets.proto


export interface SetSecretReply {
  /**
   * The secret is the caller's personal one.
   */
  'personal'?: (boolean);
}

export interface SetSecretReply__Output {
  /**
   * The secret is the caller's personal one.
   */
  'personal': (boolean);
}
