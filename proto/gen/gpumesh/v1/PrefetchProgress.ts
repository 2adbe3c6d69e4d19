// Original file: proto/gpumesh/v1/prefetch.proto


export interface PrefetchProgress {
  /**
   * Such as `3.2 GB of 12.0 GB, 410.0 MB/s, 22s left`.
   */
  'text'?: (string);
}

export interface PrefetchProgress__Output {
  /**
   * Such as `3.2 GB of 12.0 GB, 410.0 MB/s, 22s left`.
   */
  'text': (string);
}
