// Original file: proto/gpumesh/v1/pools.proto


export interface ProviderCheck {
  /**
   * Such as a pool and one of its choices.
   */
  'subject'?: (string);
  /**
   * "secret", "keys", "list", "create dedicated" or "create spot".
   */
  'check'?: (string);
  /**
   * "ok", "failed" or "skipped".
   */
  'result'?: (string);
  /**
   * Why it is not ok.
   */
  'message'?: (string);
}

export interface ProviderCheck__Output {
  /**
   * Such as a pool and one of its choices.
   */
  'subject': (string);
  /**
   * "secret", "keys", "list", "create dedicated" or "create spot".
   */
  'check': (string);
  /**
   * "ok", "failed" or "skipped".
   */
  'result': (string);
  /**
   * Why it is not ok.
   */
  'message': (string);
}
