// Original file: proto/gpumesh/v1/prefetch.proto


export interface PrefetchedImage {
  /**
   * As the job names it.
   */
  'name'?: (string);
  /**
   * Of the image that the job has pinned; empty before its first attempt.
   */
  'digest'?: (string);
  /**
   * The job asks the registry even if the node has an image of that name.
   */
  'alwaysPulls'?: (boolean);
  /**
   * The job's login for the registry; empty for the node's own.
   */
  'username'?: (string);
  'password'?: (string);
}

export interface PrefetchedImage__Output {
  /**
   * As the job names it.
   */
  'name': (string);
  /**
   * Of the image that the job has pinned; empty before its first attempt.
   */
  'digest': (string);
  /**
   * The job asks the registry even if the node has an image of that name.
   */
  'alwaysPulls': (boolean);
  /**
   * The job's login for the registry; empty for the node's own.
   */
  'username': (string);
  'password': (string);
}
