// Original file: proto/gpumesh/v1/certificates.proto


export interface RenewCertificateRequest {
  /**
   * The present certificate in PEM.
   */
  'certificate'?: (string);
  /**
   * During a rotation, the client asks again without this field once it has stored the new certificate. Until then, the
   * rotation waits for its user.
   */
  'willConfirm'?: (boolean);
}

export interface RenewCertificateRequest__Output {
  /**
   * The present certificate in PEM.
   */
  'certificate': (string);
  /**
   * During a rotation, the client asks again without this field once it has stored the new certificate. Until then, the
   * rotation waits for its user.
   */
  'willConfirm': (boolean);
}
