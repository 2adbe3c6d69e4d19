// Original file: proto/gpumesh/v1/mesh.proto


export interface BucketReply {
  /**
   * Empty on success.
   */
  'failure'?: (string);
  /**
   * The server refuses the credentials, or has no such bucket.
   */
  'isDenied'?: (boolean);
  /**
   * BUCKET/FOLDER of the checkpoint that was searched.
   */
  'found'?: (string);
  /**
   * The failure is no outage: trying again would end the same way.
   */
  'isPermanent'?: (boolean);
}

export interface BucketReply__Output {
  /**
   * Empty on success.
   */
  'failure': (string);
  /**
   * The server refuses the credentials, or has no such bucket.
   */
  'isDenied': (boolean);
  /**
   * BUCKET/FOLDER of the checkpoint that was searched.
   */
  'found': (string);
  /**
   * The failure is no outage: trying again would end the same way.
   */
  'isPermanent': (boolean);
}
