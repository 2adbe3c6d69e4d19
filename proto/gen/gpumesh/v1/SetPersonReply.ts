// Original file: proto/gpumesh/v1/users.proto

import type { Person as _gpumesh_v1_Person, Person__Output as _gpumesh_v1_Person__Output } from '../../gpumesh/v1/Person.ts';
import type { Long } from '@grpc/proto-loader';

export interface SetPersonReply {
  'person'?: (_gpumesh_v1_Person | null);
  /**
   * Empty without `login`.
   */
  'token'?: (string);
  'expiresAtMs'?: (number | string | Long);
  /**
   * With `login`: the pin of the key with which the token's daemon serves the client. Absent if it serves none.
   */
  'clientPin'?: (string);
  '_clientPin'?: "clientPin";
}

export interface SetPersonReply__Output {
  'person': (_gpumesh_v1_Person__Output | null);
  /**
   * Empty without `login`.
   */
  'token': (string);
  'expiresAtMs': (number);
  /**
   * With `login`: the pin of the key with which the token's daemon serves the client. Absent if it serves none.
   */
  'clientPin'?: (string);
  '_clientPin'?: "clientPin";
}
