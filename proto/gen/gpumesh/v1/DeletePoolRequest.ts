// Original file: proto/gpumesh/v1/pools.proto


export interface DeletePoolRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  'pool'?: (string);
  /**
   * Jobs that run there are queued again; else they may finish.
   */
  'atOnce'?: (boolean);
  /**
   * The pool stays until a new list of its provider has no unrecorded machine either.
   */
  'awaitsList'?: (boolean);
  '_awaitsList'?: "awaitsList";
}

export interface DeletePoolRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  'pool': (string);
  /**
   * Jobs that run there are queued again; else they may finish.
   */
  'atOnce': (boolean);
  /**
   * The pool stays until a new list of its provider has no unrecorded machine either.
   */
  'awaitsList'?: (boolean);
  '_awaitsList'?: "awaitsList";
}
