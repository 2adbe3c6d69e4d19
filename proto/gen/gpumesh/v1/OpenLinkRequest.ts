// Original file: proto/gpumesh/v1/people.proto


export interface OpenLinkRequest {
  'linkToken'?: (string);
}

export interface OpenLinkRequest__Output {
  'linkToken': (string);
}
