// Original file: proto/gpumesh/v1/peer-discovery.proto


export interface Introduction {
  /**
   * The sender's own address, `host:port`; empty for a user.
   */
  'address'?: (string);
  /**
   * Where the sender knows other daemons, or suspects them.
   */
  'others'?: (string)[];
}

export interface Introduction__Output {
  /**
   * The sender's own address, `host:port`; empty for a user.
   */
  'address': (string);
  /**
   * Where the sender knows other daemons, or suspects them.
   */
  'others': (string)[];
}
