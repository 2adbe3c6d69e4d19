// Original file: proto/gpumesh/v1/mesh.proto


export interface DialReply {
  /**
   * For each address, why the connection failed; empty if it did not.
   */
  'faults'?: (string)[];
  /**
   * The called node's site.
   */
  'site'?: (number);
  /**
   * Of the last clone that called within a day; empty if none did.
   */
  'cloneAddress'?: (string);
}

export interface DialReply__Output {
  /**
   * For each address, why the connection failed; empty if it did not.
   */
  'faults': (string)[];
  /**
   * The called node's site.
   */
  'site': (number);
  /**
   * Of the last clone that called within a day; empty if none did.
   */
  'cloneAddress': (string);
}
