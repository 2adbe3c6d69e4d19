// Original file: proto/gpumesh/v1/nodes.proto


export interface VolumeSupport {
  /**
   * Such as s3, as in the table of docs/jobs/volumes.md.
   */
  'kind'?: (string);
  /**
   * Why the node cannot mount them: a command that installs what is missing, or what its kernel lacks. Empty if it can.
   */
  'missing'?: (string);
}

export interface VolumeSupport__Output {
  /**
   * Such as s3, as in the table of docs/jobs/volumes.md.
   */
  'kind': (string);
  /**
   * Why the node cannot mount them: a command that installs what is missing, or what its kernel lacks. Empty if it can.
   */
  'missing': (string);
}
