// Original file: proto/gpumesh/v1/jobs.proto

import type { Long } from '@grpc/proto-loader';

export interface ExportStatus {
  /**
   * Of the job's own folder in the bucket.
   */
  'url'?: (string);
  /**
   * The interval for checkpoints.
   */
  'everyMs'?: (number | string | Long);
  /**
   * The folders in it with the newest complete copies; empty for none.
   */
  'checkpoint'?: (string);
  'results'?: (string);
  /**
   * The job has ended, and its files are not all in the bucket yet.
   */
  'pending'?: (boolean);
  /**
   * Why the last try has failed; empty if it has not.
   */
  'problem'?: (string);
}

export interface ExportStatus__Output {
  /**
   * Of the job's own folder in the bucket.
   */
  'url': (string);
  /**
   * The interval for checkpoints.
   */
  'everyMs': (number);
  /**
   * The folders in it with the newest complete copies; empty for none.
   */
  'checkpoint': (string);
  'results': (string);
  /**
   * The job has ended, and its files are not all in the bucket yet.
   */
  'pending': (boolean);
  /**
   * Why the last try has failed; empty if it has not.
   */
  'problem': (string);
}
