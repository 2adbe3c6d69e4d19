// Original file: proto/gpumesh/v1/pools.proto


export interface DeletePoolReply {
  /**
   * With at_once: the artifacts whose last copies go with the machines.
   */
  'lost'?: (string)[];
}

export interface DeletePoolReply__Output {
  /**
   * With at_once: the artifacts whose last copies go with the machines.
   */
  'lost': (string)[];
}
