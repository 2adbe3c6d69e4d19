// Original file: proto/gpumesh/v1/content.proto

import type { Long } from '@grpc/proto-loader';

export interface UsedContentsReply {
  'ids'?: (string)[];
  /**
   * The mesh was restored or recovered at this time (Unix ms), so nodes keep older files for now. Absent otherwise.
   */
  'keepBeforeMs'?: (number | string | Long);
  '_keepBeforeMs'?: "keepBeforeMs";
}

export interface UsedContentsReply__Output {
  'ids': (string)[];
  /**
   * The mesh was restored or recovered at this time (Unix ms), so nodes keep older files for now. Absent otherwise.
   */
  'keepBeforeMs'?: (number);
  '_keepBeforeMs'?: "keepBeforeMs";
}
