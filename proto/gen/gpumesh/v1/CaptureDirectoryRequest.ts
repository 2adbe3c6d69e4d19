// Original file: proto/gpumesh/v1/checkpoints.proto

import type { Long } from '@grpc/proto-loader';

export interface CaptureDirectoryRequest {
  'attempt'?: (string);
  /**
   * The snapshot becomes the tree ATTEMPT.GENERATION.
   */
  'generation'?: (number);
  /**
   * mark, named, quiet, forced or exit.
   */
  'at'?: (string);
  /**
   * As observed.
   */
  'version'?: (number | string);
  'revision'?: (number | string);
  /**
   * For PinDirectory: freeze, unpin, or the state of the ranks in which to pin.
   */
  'action'?: (string);
  /**
   * For CaptureDirectory: store what was pinned.
   */
  'isPinned'?: (boolean);
  /**
   * Empty if no other node follows the snapshot.
   */
  'journal'?: (string);
  /**
   * How much the job has saved since the last snapshot.
   */
  'bytes'?: (number | string | Long);
  /**
   * The snapshot declares a save.
   */
  'isDeclared'?: (boolean);
}

export interface CaptureDirectoryRequest__Output {
  'attempt': (string);
  /**
   * The snapshot becomes the tree ATTEMPT.GENERATION.
   */
  'generation': (number);
  /**
   * mark, named, quiet, forced or exit.
   */
  'at': (string);
  /**
   * As observed.
   */
  'version': (number);
  'revision': (number);
  /**
   * For PinDirectory: freeze, unpin, or the state of the ranks in which to pin.
   */
  'action': (string);
  /**
   * For CaptureDirectory: store what was pinned.
   */
  'isPinned': (boolean);
  /**
   * Empty if no other node follows the snapshot.
   */
  'journal': (string);
  /**
   * How much the job has saved since the last snapshot.
   */
  'bytes': (number);
  /**
   * The snapshot declares a save.
   */
  'isDeclared': (boolean);
}
