// Original file: proto/gpumesh/v1/results.proto

import type { Content as _gpumesh_v1_Content, Content__Output as _gpumesh_v1_Content__Output } from '../../gpumesh/v1/Content.ts';
import type { Long } from '@grpc/proto-loader';

export interface HeldUploadRequest {
  'upload'?: (_gpumesh_v1_Content | null);
  /**
   * In the tar file.
   */
  'offset'?: (number | string | Long);
}

export interface HeldUploadRequest__Output {
  'upload': (_gpumesh_v1_Content__Output | null);
  /**
   * In the tar file.
   */
  'offset': (number);
}
