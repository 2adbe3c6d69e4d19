// Original file: proto/gpumesh/v1/resume-tests.proto

import type { ResumeTestStop as _gpumesh_v1_ResumeTestStop, ResumeTestStop__Output as _gpumesh_v1_ResumeTestStop__Output } from '../../gpumesh/v1/ResumeTestStop.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * The evidence of a job's newest test so far.
 */
export interface ResumeTest {
  /**
   * The attempt that the test has stopped.
   */
  'attempt'?: (number);
  /**
   * `replicated`, `shared` for a checkpoint directory on shared storage, or `none` without a directory.
   */
  'storage'?: (string);
  /**
   * The job has declared that it saves at SIGTERM.
   */
  'savesOnNotice'?: (boolean);
  /**
   * The job's grace period.
   */
  'graceMs'?: (number | string | Long);
  /**
   * Absent until the attempt has ended.
   */
  'stop'?: (_gpumesh_v1_ResumeTestStop | null);
  /**
   * The next attempt's use of the restored files: `read`, `unread` so far, `ignored` once it has saved again or ended
   * without a read, or `unseen` if its nodes cannot tell. Empty before their first report.
   */
  'reading'?: (string);
  /**
   * Why fair preemption spares the running job now; empty if nothing always protects it.
   */
  'spared'?: (string);
  '_stop'?: "stop";
}

/**
 * The evidence of a job's newest test so far.
 */
export interface ResumeTest__Output {
  /**
   * The attempt that the test has stopped.
   */
  'attempt': (number);
  /**
   * `replicated`, `shared` for a checkpoint directory on shared storage, or `none` without a directory.
   */
  'storage': (string);
  /**
   * The job has declared that it saves at SIGTERM.
   */
  'savesOnNotice': (boolean);
  /**
   * The job's grace period.
   */
  'graceMs': (number);
  /**
   * Absent until the attempt has ended.
   */
  'stop'?: (_gpumesh_v1_ResumeTestStop__Output | null);
  /**
   * The next attempt's use of the restored files: `read`, `unread` so far, `ignored` once it has saved again or ended
   * without a read, or `unseen` if its nodes cannot tell. Empty before their first report.
   */
  'reading': (string);
  /**
   * Why fair preemption spares the running job now; empty if nothing always protects it.
   */
  'spared': (string);
  '_stop'?: "stop";
}
