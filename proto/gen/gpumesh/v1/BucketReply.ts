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
  /**
   * The name and number that a checkpoint has got in the bucket.
   */
  'copy'?: (string);
  'number'?: (number);
  /**
   * For the user who resumes from `found`.
   */
  'warning'?: (string);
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
  /**
   * The name and number that a checkpoint has got in the bucket.
   */
  'copy': (string);
  'number': (number);
  /**
   * For the user who resumes from `found`.
   */
  'warning': (string);
}
