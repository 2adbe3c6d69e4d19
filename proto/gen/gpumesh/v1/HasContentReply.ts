// Original file: proto/gpumesh/v1/content.proto


export interface HasContentReply {
  'found'?: (boolean);
}

export interface HasContentReply__Output {
  'found': (boolean);
}
