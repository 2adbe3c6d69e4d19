// Original file: proto/gpumesh/v1/checkpoints.proto

import type { Long } from '@grpc/proto-loader';

export interface CaptureDirectoryReply {
  /**
   * Empty if a save has come between.
   */
  'id'?: (string);
  /**
   * It differs from the previous generation in more than logs.
   */
  'isNew'?: (boolean);
  'newBytes'?: (number | string | Long);
  /**
   * The save after the mark has begun.
   */
  'isSaving'?: (boolean);
}

export interface CaptureDirectoryReply__Output {
  /**
   * Empty if a save has come between.
   */
  'id': (string);
  /**
   * It differs from the previous generation in more than logs.
   */
  'isNew': (boolean);
  'newBytes': (number);
  /**
   * The save after the mark has begun.
   */
  'isSaving': (boolean);
}
