// Original file: proto/gpumesh/v1/submit.proto

import type { Content as _gpumesh_v1_Content, Content__Output as _gpumesh_v1_Content__Output } from '../../gpumesh/v1/Content.ts';

export interface DataFolder {
  /**
   * The data set's relative path, such as data/images.
   */
  'path'?: (string);
  /**
   * From PutTree, or a tar file from PutContent.
   */
  'content'?: (_gpumesh_v1_Content | null);
  /**
   * The path is a single file. The content has it under the path's last name.
   */
  'isFile'?: (boolean);
  '_isFile'?: "isFile";
}

export interface DataFolder__Output {
  /**
   * The data set's relative path, such as data/images.
   */
  'path': (string);
  /**
   * From PutTree, or a tar file from PutContent.
   */
  'content': (_gpumesh_v1_Content__Output | null);
  /**
   * The path is a single file. The content has it under the path's last name.
   */
  'isFile'?: (boolean);
  '_isFile'?: "isFile";
}
