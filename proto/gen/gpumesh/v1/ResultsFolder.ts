// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface ResultsFolder {
  'jobId'?: (number | string | Long);
  'attempt'?: (number);
  /**
   * The node on which the job has written it.
   */
  'node'?: (string);
  /**
   * As the paths of its files begin, such as `outputs/MODEL`.
   */
  'name'?: (string);
}

export interface ResultsFolder__Output {
  'jobId': (number);
  'attempt': (number);
  /**
   * The node on which the job has written it.
   */
  'node': (string);
  /**
   * As the paths of its files begin, such as `outputs/MODEL`.
   */
  'name': (string);
}
