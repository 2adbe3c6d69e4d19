// Original file: proto/gpumesh/v1/results.proto


/**
 * `MaskedValues` of model/secrets/masked-values.ts.
 */
export interface GetMaskedValuesReply {
  'credentials'?: (string)[];
  'others'?: (string)[];
  /**
   * One user has submitted both jobs, so there are no values.
   */
  'isOwn'?: (boolean);
}

/**
 * `MaskedValues` of model/secrets/masked-values.ts.
 */
export interface GetMaskedValuesReply__Output {
  'credentials': (string)[];
  'others': (string)[];
  /**
   * One user has submitted both jobs, so there are no values.
   */
  'isOwn': (boolean);
}
