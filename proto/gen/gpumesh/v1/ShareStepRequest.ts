// Original file: proto/gpumesh/v1/checkpoints.proto

import type { Content as _gpumesh_v1_Content, Content__Output as _gpumesh_v1_Content__Output } from '../../gpumesh/v1/Content.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * A node of a gang tells the first one what it has copied of the steps that the job saves.
 */
export interface ShareStepRequest {
  'jobId'?: (number | string | Long);
  'attempt'?: (number);
  'part'?: (number);
  /**
   * The newest step that it has copied, and the copy; empty for none.
   */
  'step'?: (string);
  'content'?: (_gpumesh_v1_Content | null);
  /**
   * The finished steps that it has, the newest last.
   */
  'held'?: (string)[];
  /**
   * Its ranks may still save a step, or it is copying one.
   */
  'isBusy'?: (boolean);
}

/**
 * A node of a gang tells the first one what it has copied of the steps that the job saves.
 */
export interface ShareStepRequest__Output {
  'jobId': (number);
  'attempt': (number);
  'part': (number);
  /**
   * The newest step that it has copied, and the copy; empty for none.
   */
  'step': (string);
  'content': (_gpumesh_v1_Content__Output | null);
  /**
   * The finished steps that it has, the newest last.
   */
  'held': (string)[];
  /**
   * Its ranks may still save a step, or it is copying one.
   */
  'isBusy': (boolean);
}
