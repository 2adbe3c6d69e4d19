// Original file: proto/gpumesh/v1/artifacts.proto

import type { ExpectedArtifact as _gpumesh_v1_ExpectedArtifact, ExpectedArtifact__Output as _gpumesh_v1_ExpectedArtifact__Output } from '../../gpumesh/v1/ExpectedArtifact.ts';

export interface ListExpectedReply {
  /**
   * In the order of their ids; none after the last page.
   */
  'artifacts'?: (_gpumesh_v1_ExpectedArtifact)[];
  /**
   * The mesh was restored, and asks for the caller's attempts.
   */
  'wantsAttempts'?: (boolean);
}

export interface ListExpectedReply__Output {
  /**
   * In the order of their ids; none after the last page.
   */
  'artifacts': (_gpumesh_v1_ExpectedArtifact__Output)[];
  /**
   * The mesh was restored, and asks for the caller's attempts.
   */
  'wantsAttempts': (boolean);
}
