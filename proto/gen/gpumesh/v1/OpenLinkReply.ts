// Original file: proto/gpumesh/v1/api-tokens.proto


export interface OpenLinkReply {
  'token'?: (string);
}

export interface OpenLinkReply__Output {
  'token': (string);
}
