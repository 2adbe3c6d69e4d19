// Original file: proto/gpumesh/v1/data.proto

import type { Content as _gpumesh_v1_Content, Content__Output as _gpumesh_v1_Content__Output } from '../../gpumesh/v1/Content.ts';
import type { Long } from '@grpc/proto-loader';

export interface SetDataSetRequest {
  /**
   * As in SubmitJobRequest.
   */
  'requestId'?: (string);
  /**
   * 1 to 64 letters, digits, `-`, `_` and `.`, not starting with `.`.
   */
  'name'?: (string);
  /**
   * As PutContent has returned it. Absent to remove the data set, which is refused while jobs use it.
   */
  'content'?: (_gpumesh_v1_Content | null);
  /**
   * How many files it has, for display.
   */
  'files'?: (number | string | Long);
  /**
   * The size of those files together.
   */
  'fileBytes'?: (number | string | Long);
  /**
   * The content is from PutTree instead.
   */
  'tree'?: (boolean);
  /**
   * The workspace that it belongs to. Under user isolation the default is the caller's, if their role is for one.
   */
  'workspace'?: (string);
  /**
   * Instead of `content`: a folder of a job, such as `job://12/out/best`. While the nodes copy it, the call fails with an
   * UNAVAILABLE that begins with `still `; repeat it. A submit with such a source, or with one of the hub, does the same.
   */
  'from'?: (string);
  '_fileBytes'?: "fileBytes";
  '_workspace'?: "workspace";
  '_from'?: "from";
}

export interface SetDataSetRequest__Output {
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  /**
   * 1 to 64 letters, digits, `-`, `_` and `.`, not starting with `.`.
   */
  'name': (string);
  /**
   * As PutContent has returned it. Absent to remove the data set, which is refused while jobs use it.
   */
  'content': (_gpumesh_v1_Content__Output | null);
  /**
   * How many files it has, for display.
   */
  'files': (number);
  /**
   * The size of those files together.
   */
  'fileBytes'?: (number);
  /**
   * The content is from PutTree instead.
   */
  'tree': (boolean);
  /**
   * The workspace that it belongs to. Under user isolation the default is the caller's, if their role is for one.
   */
  'workspace'?: (string);
  /**
   * Instead of `content`: a folder of a job, such as `job://12/out/best`. While the nodes copy it, the call fails with an
   * UNAVAILABLE that begins with `still `; repeat it. A submit with such a source, or with one of the hub, does the same.
   */
  'from'?: (string);
  '_fileBytes'?: "fileBytes";
  '_workspace'?: "workspace";
  '_from'?: "from";
}
