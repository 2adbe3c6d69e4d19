// Original file: proto/gpumesh/v1/mesh.proto


export interface BucketRequest {
  /**
   * A BucketOrder.
   */
  'orderJson'?: (string);
}

export interface BucketRequest__Output {
  /**
   * A BucketOrder.
   */
  'orderJson': (string);
}
