// Original file: proto/gpumesh/v1/api-tokens.proto

import type { ApiToken as _gpumesh_v1_ApiToken, ApiToken__Output as _gpumesh_v1_ApiToken__Output } from '../../gpumesh/v1/ApiToken.ts';

export interface CreateApiTokenReply {
  'kept'?: (_gpumesh_v1_ApiToken | null);
  /**
   * The script sends it as `Authorization: Bearer TOKEN`.
   */
  'token'?: (string);
  /**
   * Where to call, such as https://10.0.0.4:7481. The mesh's authority has signed the port's certificate.
   */
  'url'?: (string);
}

export interface CreateApiTokenReply__Output {
  'kept': (_gpumesh_v1_ApiToken__Output | null);
  /**
   * The script sends it as `Authorization: Bearer TOKEN`.
   */
  'token': (string);
  /**
   * Where to call, such as https://10.0.0.4:7481. The mesh's authority has signed the port's certificate.
   */
  'url': (string);
}
