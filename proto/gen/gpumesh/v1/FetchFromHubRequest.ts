// Original file: proto/gpumesh/v1/hub.proto

import type { HubFiles as _gpumesh_v1_HubFiles, HubFiles__Output as _gpumesh_v1_HubFiles__Output } from '../../gpumesh/v1/HubFiles.ts';
import type { Long } from '@grpc/proto-loader';

export interface FetchFromHubRequest {
  'files'?: (_gpumesh_v1_HubFiles | null);
  'endpoint'?: (string);
  /**
   * Such as `hf://org/model@main`.
   */
  'from'?: (string);
  'commit'?: (string);
  'include'?: (string)[];
  'exclude'?: (string)[];
  'bytes'?: (number | string | Long);
  /**
   * Of one user whose job waits for the files.
   */
  'token'?: (string);
  '_token'?: "token";
}

export interface FetchFromHubRequest__Output {
  'files': (_gpumesh_v1_HubFiles__Output | null);
  'endpoint': (string);
  /**
   * Such as `hf://org/model@main`.
   */
  'from': (string);
  'commit': (string);
  'include': (string)[];
  'exclude': (string)[];
  'bytes': (number);
  /**
   * Of one user whose job waits for the files.
   */
  'token'?: (string);
  '_token'?: "token";
}
