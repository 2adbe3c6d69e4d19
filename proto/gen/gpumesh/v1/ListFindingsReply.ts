// Original file: proto/gpumesh/v1/overview.proto

import type { Finding as _gpumesh_v1_Finding, Finding__Output as _gpumesh_v1_Finding__Output } from '../../gpumesh/v1/Finding.ts';

export interface ListFindingsReply {
  /**
   * At most 100, the worst first.
   */
  'findings'?: (_gpumesh_v1_Finding)[];
  /**
   * How many follow.
   */
  'more'?: (number);
  /**
   * The subjects that were checked.
   */
  'checked'?: (string)[];
}

export interface ListFindingsReply__Output {
  /**
   * At most 100, the worst first.
   */
  'findings': (_gpumesh_v1_Finding__Output)[];
  /**
   * How many follow.
   */
  'more': (number);
  /**
   * The subjects that were checked.
   */
  'checked': (string)[];
}
