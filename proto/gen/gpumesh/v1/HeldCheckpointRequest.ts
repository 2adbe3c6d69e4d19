// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface HeldCheckpointRequest {
  'jobId'?: (number | string | Long);
  /**
   * The root hash of the checkpoint.
   */
  'tree'?: (string);
  /**
   * A `SavedStep`. Empty once newer ones have replaced it: then only a download that has begun may go on.
   */
  'checkpointJson'?: (string);
  /**
   * Only for reading.
   */
  'path'?: (string);
  'offset'?: (number | string | Long);
  /**
   * As in ReadJobFileRequest. Such files are not listed either.
   */
  'writtenOnly'?: (boolean);
}

export interface HeldCheckpointRequest__Output {
  'jobId': (number);
  /**
   * The root hash of the checkpoint.
   */
  'tree': (string);
  /**
   * A `SavedStep`. Empty once newer ones have replaced it: then only a download that has begun may go on.
   */
  'checkpointJson': (string);
  /**
   * Only for reading.
   */
  'path': (string);
  'offset': (number);
  /**
   * As in ReadJobFileRequest. Such files are not listed either.
   */
  'writtenOnly': (boolean);
}
