// Original file: proto/gpumesh/v1/secrets.proto


export interface SetSecretRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  /**
   * 1 to 127 letters, digits, - and _.
   */
  'name'?: (string);
  /**
   * At most 32768 characters, without NUL. If absent, the secret is removed.
   */
  'value'?: (string);
  /**
   * Only the jobs of this workspace get the secret. Empty to keep the present one; a new secret is then everybody's.
   */
  'workspace'?: (string);
  '_value'?: "value";
}

export interface SetSecretRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  /**
   * 1 to 127 letters, digits, - and _.
   */
  'name': (string);
  /**
   * At most 32768 characters, without NUL. If absent, the secret is removed.
   */
  'value'?: (string);
  /**
   * Only the jobs of this workspace get the secret. Empty to keep the present one; a new secret is then everybody's.
   */
  'workspace': (string);
  '_value'?: "value";
}
