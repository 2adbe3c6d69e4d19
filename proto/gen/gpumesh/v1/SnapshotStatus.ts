// Original file: proto/gpumesh/v1/checkpoints.proto


export interface SnapshotStatus {
  /**
   * The first node may still ask for a snapshot.
   */
  'isActive'?: (boolean);
  'isCopying'?: (boolean);
}

export interface SnapshotStatus__Output {
  /**
   * The first node may still ask for a snapshot.
   */
  'isActive': (boolean);
  'isCopying': (boolean);
}
