// Original file: proto/gpumesh/v1/backups.proto

import type { BackupKey as _gpumesh_v1_BackupKey, BackupKey__Output as _gpumesh_v1_BackupKey__Output } from '../../gpumesh/v1/BackupKey.ts';

export interface TakeBackupRequest {
  'key'?: (_gpumesh_v1_BackupKey | null);
}

export interface TakeBackupRequest__Output {
  'key': (_gpumesh_v1_BackupKey__Output | null);
}
