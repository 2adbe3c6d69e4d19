// Original file: proto/gpumesh/v1/overview.proto

import type { Long } from '@grpc/proto-loader';

export interface ConfigureMeshRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  /**
   * 1000 (one second) to 2592000000 (30 days); 0 for no change.
   */
  'voterReplaceAfterMs'?: (number | string | Long);
  /**
   * The most daemons that vote: 3 or 5; 0 for no change.
   */
  'votersMax'?: (number);
  /**
   * Whether users and workspaces are isolated from each other; absent for no change.
   */
  'userIsolation'?: (boolean);
  /**
   * How long jobs stay paused for a lost node at the most: 0 to 3600000 (one hour); -1 for the defaults; absent for no change.
   */
  'nodeTimeoutMs'?: (number | string | Long);
  /**
   * Whether contributors may change only their own jobs and data sets; absent for no change.
   */
  'ownJobsOnly'?: (boolean);
  '_userIsolation'?: "userIsolation";
  '_nodeTimeoutMs'?: "nodeTimeoutMs";
  '_ownJobsOnly'?: "ownJobsOnly";
}

export interface ConfigureMeshRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  /**
   * 1000 (one second) to 2592000000 (30 days); 0 for no change.
   */
  'voterReplaceAfterMs': (number);
  /**
   * The most daemons that vote: 3 or 5; 0 for no change.
   */
  'votersMax': (number);
  /**
   * Whether users and workspaces are isolated from each other; absent for no change.
   */
  'userIsolation'?: (boolean);
  /**
   * How long jobs stay paused for a lost node at the most: 0 to 3600000 (one hour); -1 for the defaults; absent for no change.
   */
  'nodeTimeoutMs'?: (number);
  /**
   * Whether contributors may change only their own jobs and data sets; absent for no change.
   */
  'ownJobsOnly'?: (boolean);
  '_userIsolation'?: "userIsolation";
  '_nodeTimeoutMs'?: "nodeTimeoutMs";
  '_ownJobsOnly'?: "ownJobsOnly";
}
