// Original file: proto/gpumesh/v1/results.proto

import type { Long } from '@grpc/proto-loader';

export interface JobFile {
  /**
   * Begins with `code/` for the job's own working directory, `logs/`, `work/` for $AZ_BATCHAI_JOB_TEMP,
   * `outputs/ID/`, or `usage/` for what its node notes. In a checkpoint it is relative to the checkpoint directory.
   */
  'path'?: (string);
  'size'?: (number | string | Long);
  'changedAtMs'?: (number | string | Long);
  /**
   * Where a symbolic link leads, as the job wrote it; empty for a file.
   */
  'link'?: (string);
  /**
   * The permission bits.
   */
  'mode'?: (number);
  /**
   * Only of a file that may still change. It is `saving` while a save in the checkpoint directory is not over, and empty if any whole version will do.
   */
  'version'?: (string);
  '_version'?: "version";
}

export interface JobFile__Output {
  /**
   * Begins with `code/` for the job's own working directory, `logs/`, `work/` for $AZ_BATCHAI_JOB_TEMP,
   * `outputs/ID/`, or `usage/` for what its node notes. In a checkpoint it is relative to the checkpoint directory.
   */
  'path': (string);
  'size': (number);
  'changedAtMs': (number);
  /**
   * Where a symbolic link leads, as the job wrote it; empty for a file.
   */
  'link': (string);
  /**
   * The permission bits.
   */
  'mode': (number);
  /**
   * Only of a file that may still change. It is `saving` while a save in the checkpoint directory is not over, and empty if any whole version will do.
   */
  'version'?: (string);
  '_version'?: "version";
}
