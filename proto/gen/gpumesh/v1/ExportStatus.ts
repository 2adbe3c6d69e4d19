// Original file: proto/gpumesh/v1/exports.proto

import type { Long } from '@grpc/proto-loader';

/**
 * For an array or a sweep, it sums up all jobs, and `url` is the folder above theirs.
 */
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
  /**
   * Set after a failure that is no outage: its cause, and the command that repairs it.
   */
  'failure'?: (string);
  /**
   * It stays `pending`, but nothing more is tried until ExportJob is called.
   */
  'stopped'?: (boolean);
  '_failure'?: "failure";
  '_stopped'?: "stopped";
}

/**
 * For an array or a sweep, it sums up all jobs, and `url` is the folder above theirs.
 */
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
  /**
   * Set after a failure that is no outage: its cause, and the command that repairs it.
   */
  'failure'?: (string);
  /**
   * It stays `pending`, but nothing more is tried until ExportJob is called.
   */
  'stopped'?: (boolean);
  '_failure'?: "failure";
  '_stopped'?: "stopped";
}
