// Original file: proto/gpumesh/v1/backups.proto

import type { BackupKey as _gpumesh_v1_BackupKey, BackupKey__Output as _gpumesh_v1_BackupKey__Output } from '../../gpumesh/v1/BackupKey.ts';
import type { Long } from '@grpc/proto-loader';

export interface SetBackupScheduleRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  /**
   * An absolute path on the voters; empty ends the schedule.
   */
  'folder'?: (string);
  'everyMs'?: (number | string | Long);
  /**
   * How many backups stay in the folder.
   */
  'keep'?: (number);
  'key'?: (_gpumesh_v1_BackupKey | null);
}

export interface SetBackupScheduleRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  /**
   * An absolute path on the voters; empty ends the schedule.
   */
  'folder': (string);
  'everyMs': (number);
  /**
   * How many backups stay in the folder.
   */
  'keep': (number);
  'key': (_gpumesh_v1_BackupKey__Output | null);
}
