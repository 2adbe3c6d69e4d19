// Original file: proto/gpumesh/v1/artifacts.proto

import type { DeletionCandidate as _gpumesh_v1_DeletionCandidate, DeletionCandidate__Output as _gpumesh_v1_DeletionCandidate__Output } from '../../gpumesh/v1/DeletionCandidate.ts';

/**
 * The fields are those of model/verdict.ts.
 */
export interface DecideDeletionRequest {
  'candidates'?: (_gpumesh_v1_DeletionCandidate)[];
}

/**
 * The fields are those of model/verdict.ts.
 */
export interface DecideDeletionRequest__Output {
  'candidates': (_gpumesh_v1_DeletionCandidate__Output)[];
}
