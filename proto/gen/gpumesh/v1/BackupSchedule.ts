// Original file: proto/gpumesh/v1/backups.proto

import type { Long } from '@grpc/proto-loader';

export interface BackupSchedule {
  /**
   * Empty if there is no schedule.
   */
  'folder'?: (string);
  'everyMs'?: (number | string | Long);
  'keep'?: (number);
  /**
   * When the newest backup was written, and on which node; 0 and empty before the first.
   */
  'writtenAtMs'?: (number | string | Long);
  'writtenOn'?: (string);
  /**
   * Why the newest try failed; empty if it did not.
   */
  'failure'?: (string);
}

export interface BackupSchedule__Output {
  /**
   * Empty if there is no schedule.
   */
  'folder': (string);
  'everyMs': (number);
  'keep': (number);
  /**
   * When the newest backup was written, and on which node; 0 and empty before the first.
   */
  'writtenAtMs': (number);
  'writtenOn': (string);
  /**
   * Why the newest try failed; empty if it did not.
   */
  'failure': (string);
}
