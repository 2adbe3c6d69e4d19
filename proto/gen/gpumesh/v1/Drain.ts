// Original file: proto/gpumesh/v1/drain.proto

import type { Long } from '@grpc/proto-loader';

export interface Drain {
  'sinceMs'?: (number | string | Long);
  'by'?: (string);
  'reason'?: (string);
  /**
   * When the jobs that still run there are moved; 0 if they may finish.
   */
  'deadlineMs'?: (number | string | Long);
  /**
   * The queued jobs that were to start on the node, such as a gang that has left it for a short job.
   */
  'waitingJobs'?: (number | string | Long)[];
}

export interface Drain__Output {
  'sinceMs': (number);
  'by': (string);
  'reason': (string);
  /**
   * When the jobs that still run there are moved; 0 if they may finish.
   */
  'deadlineMs': (number);
  /**
   * The queued jobs that were to start on the node, such as a gang that has left it for a short job.
   */
  'waitingJobs': (number)[];
}
