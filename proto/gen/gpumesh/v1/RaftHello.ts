// Original file: proto/gpumesh/v1/raft.proto

import type { RaftOpening as _gpumesh_v1_RaftOpening, RaftOpening__Output as _gpumesh_v1_RaftOpening__Output } from '../../gpumesh/v1/RaftOpening.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * The sender and its store. The receiver compares them with what it remembers of this peer.
 */
export interface RaftHello {
  'meshId'?: (string);
  'member'?: (number | string | Long);
  /**
   * 32 hexadecimal digits, chosen when the store is created.
   */
  'storeId'?: (string);
  /**
   * How often the store was opened.
   */
  'incarnation'?: (number | string | Long);
  /**
   * The newest openings of the store. The present one is last.
   */
  'openings'?: (_gpumesh_v1_RaftOpening)[];
  /**
   * How often the mesh was recovered after the loss of a majority.
   */
  'recoveryEpoch'?: (number | string | Long);
  /**
   * The index of the last synced log entry, and the term.
   */
  'lastIndex'?: (number | string | Long);
  'term'?: (number | string | Long);
}

/**
 * The sender and its store. The receiver compares them with what it remembers of this peer.
 */
export interface RaftHello__Output {
  'meshId': (string);
  'member': (number);
  /**
   * 32 hexadecimal digits, chosen when the store is created.
   */
  'storeId': (string);
  /**
   * How often the store was opened.
   */
  'incarnation': (number);
  /**
   * The newest openings of the store. The present one is last.
   */
  'openings': (_gpumesh_v1_RaftOpening__Output)[];
  /**
   * How often the mesh was recovered after the loss of a majority.
   */
  'recoveryEpoch': (number);
  /**
   * The index of the last synced log entry, and the term.
   */
  'lastIndex': (number);
  'term': (number);
}
