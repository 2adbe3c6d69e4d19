// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface ListJobFilesRequest {
  'jobId'?: (number | string | Long);
  /**
   * 0 for the newest.
   */
  'attempt'?: (number);
  /**
   * List the newest replicated checkpoint instead, as one tree.
   */
  'checkpoint'?: (boolean);
  /**
   * With `checkpoint`: the one of this name instead, for an export.
   */
  'checkpointName'?: (string);
  /**
   * Leave out the uploaded files that the job has not changed. Only daemons set it, by the caller's rights.
   */
  'writtenOnly'?: (boolean);
  /**
   * Also list the checkpoint directory of a job that runs in place. Only the job's user and operators get it.
   */
  'withInPlace'?: (boolean);
  /**
   * First wait up to 20 s for the end of a save, so that the listed files belong to one.
   */
  'awaitSave'?: (boolean);
  '_checkpointName'?: "checkpointName";
}

export interface ListJobFilesRequest__Output {
  'jobId': (number);
  /**
   * 0 for the newest.
   */
  'attempt': (number);
  /**
   * List the newest replicated checkpoint instead, as one tree.
   */
  'checkpoint': (boolean);
  /**
   * With `checkpoint`: the one of this name instead, for an export.
   */
  'checkpointName'?: (string);
  /**
   * Leave out the uploaded files that the job has not changed. Only daemons set it, by the caller's rights.
   */
  'writtenOnly': (boolean);
  /**
   * Also list the checkpoint directory of a job that runs in place. Only the job's user and operators get it.
   */
  'withInPlace': (boolean);
  /**
   * First wait up to 20 s for the end of a save, so that the listed files belong to one.
   */
  'awaitSave': (boolean);
  '_checkpointName'?: "checkpointName";
}
