// Original file: proto/gpumesh/v1/checkpoints.proto

import type { NamedMarkObservation as _gpumesh_v1_NamedMarkObservation, NamedMarkObservation__Output as _gpumesh_v1_NamedMarkObservation__Output } from '../../gpumesh/v1/NamedMarkObservation.ts';
import type { SaveObservation as _gpumesh_v1_SaveObservation, SaveObservation__Output as _gpumesh_v1_SaveObservation__Output } from '../../gpumesh/v1/SaveObservation.ts';

/**
 * One node's copy of a checkpoint directory.
 */
export interface DirectoryObservation {
  /**
   * Changes with each scan that finds a save in progress.
   */
  'version'?: (number | string);
  'quietMs'?: (number | string);
  'savedBytes'?: (number | string);
  /**
   * The time of the job's mark, by the node's clock; 0 for none.
   */
  'markedAt'?: (number | string);
  /**
   * running, exited, killed or lost.
   */
  'ranks'?: (string);
  /**
   * How long ago a save may have been cut off; 0 if none was.
   */
  'cutOffMs'?: (number | string);
  /**
   * Instead of all else: why the directory cannot be scanned.
   */
  'fault'?: (string);
  /**
   * Changes with each scan that finds any change.
   */
  'revision'?: (number | string);
  /**
   * The job may change files through memory maps.
   */
  'hasMaps'?: (boolean);
  /**
   * The use of the restored files: unread, replaced, none or read; empty if that is not known.
   */
  'restored'?: (string);
  /**
   * What the ended ranks of a job with savesOnNotice did after the order to stop: marked, written, or written after mark; else empty.
   */
  'onNotice'?: (string);
  /**
   * Only for a job with checkpointMark.
   */
  'named'?: (_gpumesh_v1_NamedMarkObservation | null);
  /**
   * succeeded: the ranks have exited with 0 by themselves. stopped: they have got SIGTERM. failed: one has ended by itself, and not all with 0. Else empty.
   */
  'ending'?: (string);
  /**
   * Once the ranks have ended, how their savers did: none, exited, unknown, terminated, failed or killed.
   */
  'savers'?: (string);
  /**
   * Then also the time from their last write to SIGTERM; negative if they have written since.
   */
  'quietBeforeSigtermMs'?: (number | string);
  /**
   * How many saves the node has seen since its last match of a named file, or since the start.
   */
  'saveCount'?: (number);
  'save'?: (_gpumesh_v1_SaveObservation | null);
  /**
   * The ended ranks have written all that their last save had again, after the order to stop.
   */
  'hasSavedAgain'?: (boolean);
}

/**
 * One node's copy of a checkpoint directory.
 */
export interface DirectoryObservation__Output {
  /**
   * Changes with each scan that finds a save in progress.
   */
  'version': (number);
  'quietMs': (number);
  'savedBytes': (number);
  /**
   * The time of the job's mark, by the node's clock; 0 for none.
   */
  'markedAt': (number);
  /**
   * running, exited, killed or lost.
   */
  'ranks': (string);
  /**
   * How long ago a save may have been cut off; 0 if none was.
   */
  'cutOffMs': (number);
  /**
   * Instead of all else: why the directory cannot be scanned.
   */
  'fault': (string);
  /**
   * Changes with each scan that finds any change.
   */
  'revision': (number);
  /**
   * The job may change files through memory maps.
   */
  'hasMaps': (boolean);
  /**
   * The use of the restored files: unread, replaced, none or read; empty if that is not known.
   */
  'restored': (string);
  /**
   * What the ended ranks of a job with savesOnNotice did after the order to stop: marked, written, or written after mark; else empty.
   */
  'onNotice': (string);
  /**
   * Only for a job with checkpointMark.
   */
  'named': (_gpumesh_v1_NamedMarkObservation__Output | null);
  /**
   * succeeded: the ranks have exited with 0 by themselves. stopped: they have got SIGTERM. failed: one has ended by itself, and not all with 0. Else empty.
   */
  'ending': (string);
  /**
   * Once the ranks have ended, how their savers did: none, exited, unknown, terminated, failed or killed.
   */
  'savers': (string);
  /**
   * Then also the time from their last write to SIGTERM; negative if they have written since.
   */
  'quietBeforeSigtermMs': (number);
  /**
   * How many saves the node has seen since its last match of a named file, or since the start.
   */
  'saveCount': (number);
  'save': (_gpumesh_v1_SaveObservation__Output | null);
  /**
   * The ended ranks have written all that their last save had again, after the order to stop.
   */
  'hasSavedAgain': (boolean);
}
