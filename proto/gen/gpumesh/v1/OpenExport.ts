// Original file: proto/gpumesh/v1/pools.proto

import type { Long } from '@grpc/proto-loader';

export interface OpenExport {
  'jobId'?: (number | string | Long);
  /**
   * No permanent node can write to its bucket, and one of these machines does.
   */
  'needsMachines'?: (boolean);
  /**
   * As in ExportStatus, as the next.
   */
  'problem'?: (string);
  'stopped'?: (boolean);
}

export interface OpenExport__Output {
  'jobId': (number);
  /**
   * No permanent node can write to its bucket, and one of these machines does.
   */
  'needsMachines': (boolean);
  /**
   * As in ExportStatus, as the next.
   */
  'problem': (string);
  'stopped': (boolean);
}
