// Original file: proto/gpumesh/v1/users.proto

import type { Person as _gpumesh_v1_Person, Person__Output as _gpumesh_v1_Person__Output } from '../../gpumesh/v1/Person.ts';

export interface ListPeopleReply {
  /**
   * Sorted by name.
   */
  'people'?: (_gpumesh_v1_Person)[];
}

export interface ListPeopleReply__Output {
  /**
   * Sorted by name.
   */
  'people': (_gpumesh_v1_Person__Output)[];
}
