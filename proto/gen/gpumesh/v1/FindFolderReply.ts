// Original file: proto/gpumesh/v1/folders.proto


export interface FindFolderReply {
  /**
   * The first of those nodes on which the folder is missing, or closed to the user.
   */
  'lacking'?: (string)[];
  /**
   * Those that did not answer, if the request asks for them apart.
   */
  'silent'?: (string)[];
}

export interface FindFolderReply__Output {
  /**
   * The first of those nodes on which the folder is missing, or closed to the user.
   */
  'lacking': (string)[];
  /**
   * Those that did not answer, if the request asks for them apart.
   */
  'silent': (string)[];
}
