// Original file: proto/gpumesh/v1/folders.proto


export interface FindFolderReply {
  /**
   * The first of those nodes on which the folder is missing, or closed to the user.
   */
  'lacking'?: (string)[];
}

export interface FindFolderReply__Output {
  /**
   * The first of those nodes on which the folder is missing, or closed to the user.
   */
  'lacking': (string)[];
}
