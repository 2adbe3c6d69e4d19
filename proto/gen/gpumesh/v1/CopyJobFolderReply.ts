// Original file: proto/gpumesh/v1/job-folders.proto

import type { Content as _gpumesh_v1_Content, Content__Output as _gpumesh_v1_Content__Output } from '../../gpumesh/v1/Content.ts';
import type { LeftOutFiles as _gpumesh_v1_LeftOutFiles, LeftOutFiles__Output as _gpumesh_v1_LeftOutFiles__Output } from '../../gpumesh/v1/LeftOutFiles.ts';
import type { MixedInFiles as _gpumesh_v1_MixedInFiles, MixedInFiles__Output as _gpumesh_v1_MixedInFiles__Output } from '../../gpumesh/v1/MixedInFiles.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * Only the last message has more than `progress`.
 */
export interface CopyJobFolderReply {
  /**
   * For users, such as `3.2 GB of 12.0 GB, 410.0 MB/s, 22s left`.
   */
  'progress'?: (string);
  'stored'?: (_gpumesh_v1_Content | null);
  'files'?: (number | string | Long);
  /**
   * Instead of `stored`: the parts have no file at any of the paths.
   */
  'isMissing'?: (boolean);
  /**
   * Instead of `stored`: the path of a file that holds a value.
   */
  'secretPath'?: (string);
  /**
   * Instead of `stored`: the path of a file that is newer than `mark`.
   */
  'unmarkedPath'?: (string);
  /**
   * Instead of `stored`: the path of a file that is newer than `saved_at_ms`.
   */
  'unsavedPath'?: (string);
  /**
   * The job has inherited files of this one, which are not available. With `stored`, it could start without them.
   */
  'lackingJob'?: (number | string | Long);
  /**
   * The job's unchanged uploads in `named_folder`. Absent if this node lacks their list.
   */
  'uploads'?: (_gpumesh_v1_LeftOutFiles | null);
  /**
   * Its inherited saves there.
   */
  'saves'?: (_gpumesh_v1_LeftOutFiles | null);
  /**
   * The inherited files that the copy has there. Absent unless it has files of the job's own too.
   */
  'mixedIn'?: (_gpumesh_v1_MixedInFiles | null);
}

/**
 * Only the last message has more than `progress`.
 */
export interface CopyJobFolderReply__Output {
  /**
   * For users, such as `3.2 GB of 12.0 GB, 410.0 MB/s, 22s left`.
   */
  'progress': (string);
  'stored': (_gpumesh_v1_Content__Output | null);
  'files': (number);
  /**
   * Instead of `stored`: the parts have no file at any of the paths.
   */
  'isMissing': (boolean);
  /**
   * Instead of `stored`: the path of a file that holds a value.
   */
  'secretPath': (string);
  /**
   * Instead of `stored`: the path of a file that is newer than `mark`.
   */
  'unmarkedPath': (string);
  /**
   * Instead of `stored`: the path of a file that is newer than `saved_at_ms`.
   */
  'unsavedPath': (string);
  /**
   * The job has inherited files of this one, which are not available. With `stored`, it could start without them.
   */
  'lackingJob': (number);
  /**
   * The job's unchanged uploads in `named_folder`. Absent if this node lacks their list.
   */
  'uploads': (_gpumesh_v1_LeftOutFiles__Output | null);
  /**
   * Its inherited saves there.
   */
  'saves': (_gpumesh_v1_LeftOutFiles__Output | null);
  /**
   * The inherited files that the copy has there. Absent unless it has files of the job's own too.
   */
  'mixedIn': (_gpumesh_v1_MixedInFiles__Output | null);
}
