// Original file: proto/gpumesh/v1/results.proto

import type { HeldCheckpointRequest as _gpumesh_v1_HeldCheckpointRequest, HeldCheckpointRequest__Output as _gpumesh_v1_HeldCheckpointRequest__Output } from '../../gpumesh/v1/HeldCheckpointRequest.ts';
import type { Long } from '@grpc/proto-loader';

export interface GrantFilesRequest {
  'jobId'?: (number | string | Long);
  'attempt'?: (number);
  /**
   * As in FetchResultsRequest; no names for all folders.
   */
  'node'?: (string);
  'names'?: (string)[];
  /**
   * Instead of these.
   */
  'checkpoint'?: (_gpumesh_v1_HeldCheckpointRequest | null);
  /**
   * Of the client that will open the stream; empty if the caller does.
   */
  'publicKey'?: (Buffer | Uint8Array | string);
  /**
   * As in CopyResultsRequest.
   */
  'unchecked'?: (boolean);
  /**
   * As in ReadJobFileRequest.
   */
  'writtenOnly'?: (boolean);
}

export interface GrantFilesRequest__Output {
  'jobId': (number);
  'attempt': (number);
  /**
   * As in FetchResultsRequest; no names for all folders.
   */
  'node': (string);
  'names': (string)[];
  /**
   * Instead of these.
   */
  'checkpoint': (_gpumesh_v1_HeldCheckpointRequest__Output | null);
  /**
   * Of the client that will open the stream; empty if the caller does.
   */
  'publicKey': (Buffer);
  /**
   * As in CopyResultsRequest.
   */
  'unchecked': (boolean);
  /**
   * As in ReadJobFileRequest.
   */
  'writtenOnly': (boolean);
}
