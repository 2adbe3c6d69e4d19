// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface FetchResultsRequest {
  'jobId'?: (number | string | Long);
  'attempt'?: (number);
  /**
   * As in ResultsFolder.
   */
  'node'?: (string);
  'names'?: (string)[];
  /**
   * Refuse them unless the disk has so much free.
   */
  'freeBytesMin'?: (number | string | Long);
}

export interface FetchResultsRequest__Output {
  'jobId': (number);
  'attempt': (number);
  /**
   * As in ResultsFolder.
   */
  'node': (string);
  'names': (string)[];
  /**
   * Refuse them unless the disk has so much free.
   */
  'freeBytesMin': (number);
}
