// Original file: proto/gpumesh/v1/job-folders.proto

import type { GrantFilesRequest as _gpumesh_v1_GrantFilesRequest, GrantFilesRequest__Output as _gpumesh_v1_GrantFilesRequest__Output } from '../../gpumesh/v1/GrantFilesRequest.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * The results of one node, or one tree of a checkpoint.
 */
export interface JobFolderPart {
  'files'?: (_gpumesh_v1_GrantFilesRequest | null);
  /**
   * The nodes that are known to have them.
   */
  'holders'?: (string)[];
  /**
   * Comes before each listed path.
   */
  'prefix'?: (string);
  /**
   * Older files came from a checkpoint or a setup, before the command started.
   */
  'writtenFromMs'?: (number | string | Long);
  /**
   * The component that wrote them, unless that is the main one.
   */
  'sidecar'?: (string);
  '_writtenFromMs'?: "writtenFromMs";
  '_sidecar'?: "sidecar";
}

/**
 * The results of one node, or one tree of a checkpoint.
 */
export interface JobFolderPart__Output {
  'files': (_gpumesh_v1_GrantFilesRequest__Output | null);
  /**
   * The nodes that are known to have them.
   */
  'holders': (string)[];
  /**
   * Comes before each listed path.
   */
  'prefix': (string);
  /**
   * Older files came from a checkpoint or a setup, before the command started.
   */
  'writtenFromMs'?: (number);
  /**
   * The component that wrote them, unless that is the main one.
   */
  'sidecar'?: (string);
  '_writtenFromMs'?: "writtenFromMs";
  '_sidecar'?: "sidecar";
}
