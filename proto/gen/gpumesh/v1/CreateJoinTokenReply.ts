// Original file: proto/gpumesh/v1/membership.proto

import type { KeptJoinToken as _gpumesh_v1_KeptJoinToken, KeptJoinToken__Output as _gpumesh_v1_KeptJoinToken__Output } from '../../gpumesh/v1/KeptJoinToken.ts';
import type { Long } from '@grpc/proto-loader';

export interface CreateJoinTokenReply {
  'token'?: (string);
  'expiresAtMs'?: (number | string | Long);
  /**
   * The line that installs gpumesh on an empty machine and lets it join. Empty if the leader serves no installer.
   */
  'joinLine'?: (string);
  /**
   * The token as the mesh keeps it.
   */
  'kept'?: (_gpumesh_v1_KeptJoinToken | null);
}

export interface CreateJoinTokenReply__Output {
  'token': (string);
  'expiresAtMs': (number);
  /**
   * The line that installs gpumesh on an empty machine and lets it join. Empty if the leader serves no installer.
   */
  'joinLine': (string);
  /**
   * The token as the mesh keeps it.
   */
  'kept': (_gpumesh_v1_KeptJoinToken__Output | null);
}
