// Original file: proto/gpumesh/v1/certificates.proto


export interface InstallCertificateRequest {
  /**
   * As in RenewCertificateReply.
   */
  'certificate'?: (string);
  'authorities'?: (string);
  /**
   * Empty until the old key is retired. Then connections with old certificates are cut, except those of these holders.
   */
  'keptHolders'?: (string)[];
}

export interface InstallCertificateRequest__Output {
  /**
   * As in RenewCertificateReply.
   */
  'certificate': (string);
  'authorities': (string);
  /**
   * Empty until the old key is retired. Then connections with old certificates are cut, except those of these holders.
   */
  'keptHolders': (string)[];
}
