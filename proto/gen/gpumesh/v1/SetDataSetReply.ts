// Original file: proto/gpumesh/v1/data.proto

import type { Content as _gpumesh_v1_Content, Content__Output as _gpumesh_v1_Content__Output } from '../../gpumesh/v1/Content.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * Only for `from`.
 */
export interface SetDataSetReply {
  'content'?: (_gpumesh_v1_Content | null);
  'files'?: (number | string | Long);
  /**
   * The version that it has taken, such as `job://12@save3/out/best`.
   */
  'source'?: (string);
  /**
   * Names the files that the job had in that folder, and that the data set lacks, and inherited ones among its own.
   */
  'warning'?: (string);
}

/**
 * Only for `from`.
 */
export interface SetDataSetReply__Output {
  'content': (_gpumesh_v1_Content__Output | null);
  'files': (number);
  /**
   * The version that it has taken, such as `job://12@save3/out/best`.
   */
  'source': (string);
  /**
   * Names the files that the job had in that folder, and that the data set lacks, and inherited ones among its own.
   */
  'warning': (string);
}
