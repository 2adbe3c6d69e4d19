// Original file: proto/gpumesh/v1/sessions.proto


/**
 * The stream ends after this message. The address is empty if no leader is known.
 */
export interface NotLeader {
  'leader'?: (string);
  'address'?: (string);
}

/**
 * The stream ends after this message. The address is empty if no leader is known.
 */
export interface NotLeader__Output {
  'leader': (string);
  'address': (string);
}
