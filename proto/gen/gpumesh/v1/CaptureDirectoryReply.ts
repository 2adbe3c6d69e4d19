// Original file: proto/gpumesh/v1/checkpoints.proto

import type { Long } from '@grpc/proto-loader';

export interface CaptureDirectoryReply {
  /**
   * Empty if a save has come between.
   */
  'id'?: (string);
  /**
   * It differs from the previous generation.
   */
  'isNew'?: (boolean);
  'newBytes'?: (number | string | Long);
  /**
   * The save after the mark has begun.
   */
  'isSaving'?: (boolean);
  /**
   * Files that are written like logs are most of the job's work.
   */
  'hasOnlyLogs'?: (boolean);
  /**
   * A file of results that has lines from after the mark; empty for none.
   */
  'grownPath'?: (string);
  /**
   * An entry that it lacks because the job's user cannot read it; empty for none.
   */
  'unreadablePath'?: (string);
  /**
   * Some of the new files are weights.
   */
  'hasNewWeights'?: (boolean);
  /**
   * It has the save of the last declared snapshot, and nothing of a later one.
   */
  'keepsSave'?: (boolean);
  /**
   * The names of the node's saves, as a JSON document of the domain model.
   */
  'saveNamesJson'?: (string);
  /**
   * It differs only in files beside the checkpoint directory.
   */
  'isOnlyBeside'?: (boolean);
  /**
   * A file beside the directory that it lacks, or has in an older version; empty for none.
   */
  'skippedPath'?: (string);
  /**
   * The directory is a part of the job's copy, and the job has written no file in it since the previous generation.
   */
  'isPreparation'?: (boolean);
  /**
   * The oldest few of the topmost entries that the job has written in its copy.
   */
  'ownPaths'?: (string)[];
}

export interface CaptureDirectoryReply__Output {
  /**
   * Empty if a save has come between.
   */
  'id': (string);
  /**
   * It differs from the previous generation.
   */
  'isNew': (boolean);
  'newBytes': (number);
  /**
   * The save after the mark has begun.
   */
  'isSaving': (boolean);
  /**
   * Files that are written like logs are most of the job's work.
   */
  'hasOnlyLogs': (boolean);
  /**
   * A file of results that has lines from after the mark; empty for none.
   */
  'grownPath': (string);
  /**
   * An entry that it lacks because the job's user cannot read it; empty for none.
   */
  'unreadablePath': (string);
  /**
   * Some of the new files are weights.
   */
  'hasNewWeights': (boolean);
  /**
   * It has the save of the last declared snapshot, and nothing of a later one.
   */
  'keepsSave': (boolean);
  /**
   * The names of the node's saves, as a JSON document of the domain model.
   */
  'saveNamesJson': (string);
  /**
   * It differs only in files beside the checkpoint directory.
   */
  'isOnlyBeside': (boolean);
  /**
   * A file beside the directory that it lacks, or has in an older version; empty for none.
   */
  'skippedPath': (string);
  /**
   * The directory is a part of the job's copy, and the job has written no file in it since the previous generation.
   */
  'isPreparation': (boolean);
  /**
   * The oldest few of the topmost entries that the job has written in its copy.
   */
  'ownPaths': (string)[];
}
