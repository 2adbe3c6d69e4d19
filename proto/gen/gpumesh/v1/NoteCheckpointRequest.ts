// Original file: proto/gpumesh/v1/checkpoints.proto

import type { Long } from '@grpc/proto-loader';

export interface NoteCheckpointRequest {
  'jobId'?: (number | string | Long);
  /**
   * Set by the first node of a gang: the step that is complete and copied, as a JSON document of the domain model.
   */
  'stepJson'?: (string);
}

export interface NoteCheckpointRequest__Output {
  'jobId': (number);
  /**
   * Set by the first node of a gang: the step that is complete and copied, as a JSON document of the domain model.
   */
  'stepJson': (string);
}
