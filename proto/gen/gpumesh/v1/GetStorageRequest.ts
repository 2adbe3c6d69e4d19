// Original file: proto/gpumesh/v1/storage.proto


export interface GetStorageRequest {
  /**
   * Asks the nodes what fills their disks, for `disk_use`. That takes up to a few seconds.
   */
  'measure'?: (boolean);
  /**
   * Asks only this node.
   */
  'node'?: (string);
}

export interface GetStorageRequest__Output {
  /**
   * Asks the nodes what fills their disks, for `disk_use`. That takes up to a few seconds.
   */
  'measure': (boolean);
  /**
   * Asks only this node.
   */
  'node': (string);
}
