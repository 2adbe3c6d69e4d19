// Original file: proto/gpumesh/v1/certificates.proto


export interface RenewCertificateReply {
  /**
   * PEM.
   */
  'certificate'?: (string);
  /**
   * The certificates to trust, in PEM, the newest first.
   */
  'authorities'?: (string);
}

export interface RenewCertificateReply__Output {
  /**
   * PEM.
   */
  'certificate': (string);
  /**
   * The certificates to trust, in PEM, the newest first.
   */
  'authorities': (string);
}
