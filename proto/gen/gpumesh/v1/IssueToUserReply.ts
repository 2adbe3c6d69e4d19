// Original file: proto/gpumesh/v1/certificates.proto


export interface IssueToUserReply {
  /**
   * PEM.
   */
  'certificate'?: (string);
  /**
   * The certificates to trust, in PEM, the newest first.
   */
  'authorities'?: (string);
}

export interface IssueToUserReply__Output {
  /**
   * PEM.
   */
  'certificate': (string);
  /**
   * The certificates to trust, in PEM, the newest first.
   */
  'authorities': (string);
}
