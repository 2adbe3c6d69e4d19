// Original file: proto/gpumesh/v1/folders.proto


export interface LookForFolderReply {
  'found'?: (boolean);
}

export interface LookForFolderReply__Output {
  'found': (boolean);
}
