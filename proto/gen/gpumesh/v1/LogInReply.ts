// Original file: proto/gpumesh/v1/certificates.proto


export interface LogInReply {
  'meshId'?: (string);
  'name'?: (string);
  /**
   * PEM.
   */
  'certificate'?: (string);
  /**
   * `host:port` of daemons.
   */
  'addresses'?: (string)[];
  /**
   * The certificates to trust, in PEM, the newest first.
   */
  'authorities'?: (string);
}

export interface LogInReply__Output {
  'meshId': (string);
  'name': (string);
  /**
   * PEM.
   */
  'certificate': (string);
  /**
   * `host:port` of daemons.
   */
  'addresses': (string)[];
  /**
   * The certificates to trust, in PEM, the newest first.
   */
  'authorities': (string);
}
