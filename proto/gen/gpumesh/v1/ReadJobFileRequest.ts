// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface ReadJobFileRequest {
  'jobId'?: (number | string | Long);
  /**
   * 0 for the newest.
   */
  'attempt'?: (number);
  'node'?: (string);
  /**
   * As listed.
   */
  'path'?: (string);
  'offset'?: (number | string | Long);
  /**
   * As listed, for a file of a checkpoint. `attempt` and `node` do not count then.
   */
  'checkpoint'?: (string);
  /**
   * Read a damaged result as it is. Otherwise the call ends with DATA_LOSS unless another node has an intact copy.
   */
  'unchecked'?: (boolean);
  /**
   * Begin with pieces that have the digests of a result, if it has any.
   */
  'withDigests'?: (boolean);
  /**
   * Refuse an uploaded file that the job has not changed. Only daemons set it, by the caller's rights.
   */
  'writtenOnly'?: (boolean);
}

export interface ReadJobFileRequest__Output {
  'jobId': (number);
  /**
   * 0 for the newest.
   */
  'attempt': (number);
  'node': (string);
  /**
   * As listed.
   */
  'path': (string);
  'offset': (number);
  /**
   * As listed, for a file of a checkpoint. `attempt` and `node` do not count then.
   */
  'checkpoint': (string);
  /**
   * Read a damaged result as it is. Otherwise the call ends with DATA_LOSS unless another node has an intact copy.
   */
  'unchecked': (boolean);
  /**
   * Begin with pieces that have the digests of a result, if it has any.
   */
  'withDigests': (boolean);
  /**
   * Refuse an uploaded file that the job has not changed. Only daemons set it, by the caller's rights.
   */
  'writtenOnly': (boolean);
}
