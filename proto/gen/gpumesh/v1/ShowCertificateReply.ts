// Original file: proto/gpumesh/v1/certificates.proto


export interface ShowCertificateReply {
  /**
   * PEM.
   */
  'certificate'?: (string);
}

export interface ShowCertificateReply__Output {
  /**
   * PEM.
   */
  'certificate': (string);
}
