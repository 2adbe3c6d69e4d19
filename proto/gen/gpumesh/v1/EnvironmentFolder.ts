// Original file: proto/gpumesh/v1/submit.proto

import type { Content as _gpumesh_v1_Content, Content__Output as _gpumesh_v1_Content__Output } from '../../gpumesh/v1/Content.ts';

export interface EnvironmentFolder {
  /**
   * The absolute path at which the job finds it.
   */
  'path'?: (string);
  /**
   * A private tree that the same user has stored.
   */
  'content'?: (_gpumesh_v1_Content | null);
}

export interface EnvironmentFolder__Output {
  /**
   * The absolute path at which the job finds it.
   */
  'path': (string);
  /**
   * A private tree that the same user has stored.
   */
  'content': (_gpumesh_v1_Content__Output | null);
}
