// Original file: proto/gpumesh/v1/folders.proto


export interface FindFolderRequest {
  'path'?: (string);
  /**
   * The user on the nodes; empty for the one that each node gives to jobs.
   */
  'runAs'?: (string);
  /**
   * The nodes to ask; at most 64.
   */
  'nodes'?: (string)[];
  /**
   * Otherwise a node that does not answer is listed as lacking.
   */
  'listsSilent'?: (boolean);
  '_listsSilent'?: "listsSilent";
}

export interface FindFolderRequest__Output {
  'path': (string);
  /**
   * The user on the nodes; empty for the one that each node gives to jobs.
   */
  'runAs': (string);
  /**
   * The nodes to ask; at most 64.
   */
  'nodes': (string)[];
  /**
   * Otherwise a node that does not answer is listed as lacking.
   */
  'listsSilent'?: (boolean);
  '_listsSilent'?: "listsSilent";
}
