// Original file: proto/gpumesh/v1/backups.proto


export interface BackupPiece {
  'data'?: (Buffer | Uint8Array | string);
  /**
   * Set on the last piece of a complete file.
   */
  'last'?: (boolean);
}

export interface BackupPiece__Output {
  'data': (Buffer);
  /**
   * Set on the last piece of a complete file.
   */
  'last': (boolean);
}
