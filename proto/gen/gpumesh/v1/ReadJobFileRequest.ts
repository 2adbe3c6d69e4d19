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
   * Read a damaged or changing file as it is. Otherwise damage ends the call with DATA_LOSS, unless another node has an intact copy.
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
  /**
   * As listed, or as in an earlier piece: end with ABORTED if the file is in another version. Without it, any whole version comes.
   */
  'version'?: (string);
  /**
   * Read a changing file as far as it is, with no wait for a save and no proof that it is one version.
   */
  'tail'?: (boolean);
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
   * Read a damaged or changing file as it is. Otherwise damage ends the call with DATA_LOSS, unless another node has an intact copy.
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
  /**
   * As listed, or as in an earlier piece: end with ABORTED if the file is in another version. Without it, any whole version comes.
   */
  'version': (string);
  /**
   * Read a changing file as far as it is, with no wait for a save and no proof that it is one version.
   */
  'tail': (boolean);
}
