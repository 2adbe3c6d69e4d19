// Original file: proto/gpumesh/v1/backups.proto


/**
 * The public half of the key pair that follows from a passphrase. The mesh never gets the passphrase.
 */
export interface BackupKey {
  /**
   * 16 bytes, base64url.
   */
  'salt'?: (string);
  /**
   * X25519, base64url.
   */
  'publicKey'?: (string);
}

/**
 * The public half of the key pair that follows from a passphrase. The mesh never gets the passphrase.
 */
export interface BackupKey__Output {
  /**
   * 16 bytes, base64url.
   */
  'salt': (string);
  /**
   * X25519, base64url.
   */
  'publicKey': (string);
}
