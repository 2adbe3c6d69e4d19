// Original file: proto/gpumesh/v1/api-tokens.proto

import type { ApiToken as _gpumesh_v1_ApiToken, ApiToken__Output as _gpumesh_v1_ApiToken__Output } from '../../gpumesh/v1/ApiToken.ts';

export interface ListApiTokensReply {
  /**
   * Those that are valid, sorted by name.
   */
  'tokens'?: (_gpumesh_v1_ApiToken)[];
}

export interface ListApiTokensReply__Output {
  /**
   * Those that are valid, sorted by name.
   */
  'tokens': (_gpumesh_v1_ApiToken__Output)[];
}
