// Original file: proto/gpumesh/v1/checkpoints.proto

import type { NamedMarkCheck as _gpumesh_v1_NamedMarkCheck, NamedMarkCheck__Output as _gpumesh_v1_NamedMarkCheck__Output } from '../../gpumesh/v1/NamedMarkCheck.ts';

/**
 * What a node sees while its ranks are frozen. Instants are Unix ms by the node's clock, and 0 for never.
 */
export interface MarkObservation {
  'askedAt'?: (number | string);
  'frozenAt'?: (number | string);
  'markedAt'?: (number | string);
  /**
   * When the job last said that a save begins.
   */
  'beganAt'?: (number | string);
  /**
   * The time to that mark from the one before, or from the start.
   */
  'gapMs'?: (number | string);
  'hasMarkedBefore'?: (boolean);
  /**
   * The last change in the checkpoint directory, by the storage's clock.
   */
  'changedAt'?: (number | string);
  'changedPath'?: (string);
  /**
   * A file there, or anywhere without a directory, that a rank has open for writing; empty for none.
   */
  'openPath'?: (string);
  /**
   * Only for a job with checkpointMark.
   */
  'named'?: (_gpumesh_v1_NamedMarkCheck | null);
}

/**
 * What a node sees while its ranks are frozen. Instants are Unix ms by the node's clock, and 0 for never.
 */
export interface MarkObservation__Output {
  'askedAt': (number);
  'frozenAt': (number);
  'markedAt': (number);
  /**
   * When the job last said that a save begins.
   */
  'beganAt': (number);
  /**
   * The time to that mark from the one before, or from the start.
   */
  'gapMs': (number);
  'hasMarkedBefore': (boolean);
  /**
   * The last change in the checkpoint directory, by the storage's clock.
   */
  'changedAt': (number);
  'changedPath': (string);
  /**
   * A file there, or anywhere without a directory, that a rank has open for writing; empty for none.
   */
  'openPath': (string);
  /**
   * Only for a job with checkpointMark.
   */
  'named': (_gpumesh_v1_NamedMarkCheck__Output | null);
}
