// Original file: proto/gpumesh/v1/jobs.proto

import type { Long } from '@grpc/proto-loader';

/**
 * The newest checkpoint of a job.
 */
export interface CheckpointStatus {
  /**
   * The checkpoint directory as it was submitted; empty if the job has none.
   */
  'directory'?: (string);
  /**
   * The directory is on shared storage, so the mesh does not copy it.
   */
  'shared'?: (boolean);
  /**
   * When it was saved; 0 if there is none, and then `why_none` says why.
   */
  'savedAtMs'?: (number | string | Long);
  'whyNone'?: (string);
  'bytes'?: (number | string | Long);
  /**
   * The nodes that hold all or a part of it, and those of them that are not in touch with the mesh.
   */
  'nodes'?: (string)[];
  'lostNodes'?: (string)[];
  /**
   * Warnings about its checkpoints and its shared folder, each on a line with its cure.
   */
  'problem'?: (string);
  /**
   * Until when ResumeJob can start from it; 0 if it cannot, or not yet, or if the job has failed on it unread and
   * it is not `declared`. The year 9999 stands for "until it is removed".
   */
  'resumableUntilMs'?: (number | string | Long);
  /**
   * The job from whose checkpoint this job started.
   */
  'resumesJobId'?: (number | string | Long);
  /**
   * How long the newest large save took to be replicated, and the most that one node had saved. Absent before the first.
   */
  'copyMs'?: (number | string | Long);
  'copiedBytes'?: (number | string | Long);
  /**
   * On how many reachable nodes each of its files is, at the least. With separate directories, a node may hold only a part.
   */
  'copies'?: (number);
  /**
   * The exported checkpoint from which the job starts, until it has one of its own.
   */
  'resumesUrl'?: (string);
  /**
   * The size of one save. Only set if old saves make the checkpoint much larger.
   */
  'saveBytes'?: (number | string | Long);
  /**
   * The job has marked it, has saved it on SIGTERM with savesOnNotice, or has succeeded with it. Any other may hold half a save, or none.
   */
  'declared'?: (boolean);
  /**
   * On shared storage: the job has reported its newest weights, and nodes check the upload of a resume against those.
   */
  'hasFileList'?: (boolean);
  /**
   * The reachable nodes of its partial copy, which lacks the files beside the directory. Only a job that resumes this one uses that.
   */
  'partialNodes'?: (string)[];
  '_copyMs'?: "copyMs";
  '_copiedBytes'?: "copiedBytes";
  '_copies'?: "copies";
  '_resumesUrl'?: "resumesUrl";
  '_saveBytes'?: "saveBytes";
  '_declared'?: "declared";
  '_hasFileList'?: "hasFileList";
}

/**
 * The newest checkpoint of a job.
 */
export interface CheckpointStatus__Output {
  /**
   * The checkpoint directory as it was submitted; empty if the job has none.
   */
  'directory': (string);
  /**
   * The directory is on shared storage, so the mesh does not copy it.
   */
  'shared': (boolean);
  /**
   * When it was saved; 0 if there is none, and then `why_none` says why.
   */
  'savedAtMs': (number);
  'whyNone': (string);
  'bytes': (number);
  /**
   * The nodes that hold all or a part of it, and those of them that are not in touch with the mesh.
   */
  'nodes': (string)[];
  'lostNodes': (string)[];
  /**
   * Warnings about its checkpoints and its shared folder, each on a line with its cure.
   */
  'problem': (string);
  /**
   * Until when ResumeJob can start from it; 0 if it cannot, or not yet, or if the job has failed on it unread and
   * it is not `declared`. The year 9999 stands for "until it is removed".
   */
  'resumableUntilMs': (number);
  /**
   * The job from whose checkpoint this job started.
   */
  'resumesJobId': (number);
  /**
   * How long the newest large save took to be replicated, and the most that one node had saved. Absent before the first.
   */
  'copyMs'?: (number);
  'copiedBytes'?: (number);
  /**
   * On how many reachable nodes each of its files is, at the least. With separate directories, a node may hold only a part.
   */
  'copies'?: (number);
  /**
   * The exported checkpoint from which the job starts, until it has one of its own.
   */
  'resumesUrl'?: (string);
  /**
   * The size of one save. Only set if old saves make the checkpoint much larger.
   */
  'saveBytes'?: (number);
  /**
   * The job has marked it, has saved it on SIGTERM with savesOnNotice, or has succeeded with it. Any other may hold half a save, or none.
   */
  'declared'?: (boolean);
  /**
   * On shared storage: the job has reported its newest weights, and nodes check the upload of a resume against those.
   */
  'hasFileList'?: (boolean);
  /**
   * The reachable nodes of its partial copy, which lacks the files beside the directory. Only a job that resumes this one uses that.
   */
  'partialNodes': (string)[];
  '_copyMs'?: "copyMs";
  '_copiedBytes'?: "copiedBytes";
  '_copies'?: "copies";
  '_resumesUrl'?: "resumesUrl";
  '_saveBytes'?: "saveBytes";
  '_declared'?: "declared";
  '_hasFileList'?: "hasFileList";
}
