// Original file: proto/gpumesh/v1/directory.proto

import type { Long } from '@grpc/proto-loader';

export interface MemberChanges {
  /**
   * The numbers of those that are no members any more.
   */
  'gone'?: (number | string | Long)[];
}

export interface MemberChanges__Output {
  /**
   * The numbers of those that are no members any more.
   */
  'gone': (number)[];
}
