// Original file: proto/gpumesh/v1/checkpoints.proto

import type { Long } from '@grpc/proto-loader';

export interface ReportCheckpointRequest {
  'jobId'?: (number | string | Long);
  'attempt'?: (number);
  /**
   * A checkpoint that is replicated, as a JSON document of the domain model; empty for none.
   */
  'stepJson'?: (string);
  /**
   * Why there is no new one; empty if nothing is wrong.
   */
  'problem'?: (string);
  /**
   * The problem is that no holder has all of the checkpoint with which the attempt should begin.
   */
  'isDamaged'?: (boolean);
  /**
   * The program has not read the checkpoint that was restored.
   */
  'isUnread'?: (boolean);
  /**
   * Asks for partners: how much each saving node has saved since the last snapshot.
   */
  'savedBytes'?: (number | string | Long)[];
  /**
   * From the node that serves the shared folder: a line for each kind of warning.
   */
  'folderWarnings'?: ({[key: string]: string});
  /**
   * Whether the program has yet to read the restored checkpoint; absent if that has not changed.
   */
  'awaitsRead'?: (boolean);
  /**
   * From any node of the attempt: a line for each kind of warning on the job.
   */
  'warnings'?: ({[key: string]: string});
  /**
   * With `awaits_read`: a node has seen the program read a restored file.
   */
  'hasRead'?: (boolean);
  '_awaitsRead'?: "awaitsRead";
  '_hasRead'?: "hasRead";
}

export interface ReportCheckpointRequest__Output {
  'jobId': (number);
  'attempt': (number);
  /**
   * A checkpoint that is replicated, as a JSON document of the domain model; empty for none.
   */
  'stepJson': (string);
  /**
   * Why there is no new one; empty if nothing is wrong.
   */
  'problem': (string);
  /**
   * The problem is that no holder has all of the checkpoint with which the attempt should begin.
   */
  'isDamaged': (boolean);
  /**
   * The program has not read the checkpoint that was restored.
   */
  'isUnread': (boolean);
  /**
   * Asks for partners: how much each saving node has saved since the last snapshot.
   */
  'savedBytes': (number)[];
  /**
   * From the node that serves the shared folder: a line for each kind of warning.
   */
  'folderWarnings': ({[key: string]: string});
  /**
   * Whether the program has yet to read the restored checkpoint; absent if that has not changed.
   */
  'awaitsRead'?: (boolean);
  /**
   * From any node of the attempt: a line for each kind of warning on the job.
   */
  'warnings': ({[key: string]: string});
  /**
   * With `awaits_read`: a node has seen the program read a restored file.
   */
  'hasRead'?: (boolean);
  '_awaitsRead'?: "awaitsRead";
  '_hasRead'?: "hasRead";
}
