// Original file: proto/gpumesh/v1/checkpoints.proto


export interface SnapshotStatus {
  /**
   * The first node may still ask for a snapshot.
   */
  'isActive'?: (boolean);
  'isCopying'?: (boolean);
  /**
   * All ranks have ended, and each node has its part of their last save in its block store.
   */
  'isStored'?: (boolean);
}

export interface SnapshotStatus__Output {
  /**
   * The first node may still ask for a snapshot.
   */
  'isActive': (boolean);
  'isCopying': (boolean);
  /**
   * All ranks have ended, and each node has its part of their last save in its block store.
   */
  'isStored': (boolean);
}
