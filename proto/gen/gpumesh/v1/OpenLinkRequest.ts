// Original file: proto/gpumesh/v1/api-tokens.proto


export interface OpenLinkRequest {
  'linkToken'?: (string);
}

export interface OpenLinkRequest__Output {
  'linkToken': (string);
}
