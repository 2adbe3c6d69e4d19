// Original file: proto/gpumesh/v1/checkpoints.proto


/**
 * The clock that stamps the files of a checkpoint directory, against that of the node.
 */
export interface StorageClock {
  /**
   * Negative if the storage is behind.
   */
  'aheadMsMax'?: (number | string);
  /**
   * A change up to this long after an instant may seem to be before it.
   */
  'errorMs'?: (number | string);
}

/**
 * The clock that stamps the files of a checkpoint directory, against that of the node.
 */
export interface StorageClock__Output {
  /**
   * Negative if the storage is behind.
   */
  'aheadMsMax': (number);
  /**
   * A change up to this long after an instant may seem to be before it.
   */
  'errorMs': (number);
}
