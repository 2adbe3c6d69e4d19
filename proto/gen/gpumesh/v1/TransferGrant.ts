// Original file: proto/gpumesh/v1/content.proto


/**
 * Lets the caller open one TLS stream to a node's transfer process, within 30 s. transfer/stream.ts has the protocol.
 */
export interface TransferGrant {
  'grant'?: (string);
  'node'?: (string);
  'address'?: (string);
}

/**
 * Lets the caller open one TLS stream to a node's transfer process, within 30 s. transfer/stream.ts has the protocol.
 */
export interface TransferGrant__Output {
  'grant': (string);
  'node': (string);
  'address': (string);
}
