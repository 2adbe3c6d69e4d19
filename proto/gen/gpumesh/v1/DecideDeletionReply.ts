// Original file: proto/gpumesh/v1/artifacts.proto

import type { DeletionVerdict as _gpumesh_v1_DeletionVerdict, DeletionVerdict__Output as _gpumesh_v1_DeletionVerdict__Output } from '../../gpumesh/v1/DeletionVerdict.ts';
import type { Long } from '@grpc/proto-loader';

export interface DecideDeletionReply {
  /**
   * Candidates without one stay.
   */
  'verdicts'?: (_gpumesh_v1_DeletionVerdict)[];
  /**
   * The leader's term.
   */
  'term'?: (number | string | Long);
}

export interface DecideDeletionReply__Output {
  /**
   * Candidates without one stay.
   */
  'verdicts': (_gpumesh_v1_DeletionVerdict__Output)[];
  /**
   * The leader's term.
   */
  'term': (number);
}
