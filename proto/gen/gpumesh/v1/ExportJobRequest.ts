// Original file: proto/gpumesh/v1/exports.proto

import type { Long } from '@grpc/proto-loader';

export interface ExportJobRequest {
  /**
   * A job, an array task, an array or a sweep.
   */
  'jobId'?: (number | string | Long);
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  /**
   * The fields of a job file's `export`, such as `url` and `secret`; none to try the present export again.
   */
  'export'?: ({[key: string]: string});
  /**
   * As in SubmitJobRequest.
   */
  'secrets'?: ({[key: string]: string});
}

export interface ExportJobRequest__Output {
  /**
   * A job, an array task, an array or a sweep.
   */
  'jobId': (number);
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  /**
   * The fields of a job file's `export`, such as `url` and `secret`; none to try the present export again.
   */
  'export': ({[key: string]: string});
  /**
   * As in SubmitJobRequest.
   */
  'secrets': ({[key: string]: string});
}
