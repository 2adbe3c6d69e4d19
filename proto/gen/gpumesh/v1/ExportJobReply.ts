// Original file: proto/gpumesh/v1/exports.proto


export interface ExportJobReply {
  /**
   * Set if the bucket could not be checked.
   */
  'warning'?: (string);
  '_warning'?: "warning";
}

export interface ExportJobReply__Output {
  /**
   * Set if the bucket could not be checked.
   */
  'warning'?: (string);
  '_warning'?: "warning";
}
