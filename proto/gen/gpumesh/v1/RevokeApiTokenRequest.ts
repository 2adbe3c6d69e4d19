// Original file: proto/gpumesh/v1/api-tokens.proto


export interface RevokeApiTokenRequest {
  'requestId'?: (string);
  'name'?: (string);
}

export interface RevokeApiTokenRequest__Output {
  'requestId': (string);
  'name': (string);
}
