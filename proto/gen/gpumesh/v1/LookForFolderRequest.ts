// Original file: proto/gpumesh/v1/folders.proto


export interface LookForFolderRequest {
  'path'?: (string);
  'runAs'?: (string);
  /**
   * For a job that never runs as root or as the daemon's user.
   */
  'confined'?: (boolean);
}

export interface LookForFolderRequest__Output {
  'path': (string);
  'runAs': (string);
  /**
   * For a job that never runs as root or as the daemon's user.
   */
  'confined': (boolean);
}
