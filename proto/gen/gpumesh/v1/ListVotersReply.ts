// Original file: proto/gpumesh/v1/voters.proto

import type { Voter as _gpumesh_v1_Voter, Voter__Output as _gpumesh_v1_Voter__Output } from '../../gpumesh/v1/Voter.ts';
import type { Long } from '@grpc/proto-loader';

export interface ListVotersReply {
  /**
   * By number.
   */
  'members'?: (_gpumesh_v1_Voter)[];
  /**
   * The nodes that should vote.
   */
  'wanted'?: (string)[];
  /**
   * The leader's next step towards these voters, or what it waits for; empty once they vote.
   */
  'doing'?: (string);
  /**
   * The index at which the leader's log ends.
   */
  'lastIndex'?: (number | string | Long);
  'term'?: (number | string | Long);
  /**
   * A voter that has been lost for this long is replaced.
   */
  'voterReplaceAfterMs'?: (number | string | Long);
  /**
   * Rises by one with each recovery, and jumps with each restore; then the time of the last one (0 for never).
   */
  'recoveryEpoch'?: (number);
  'recoveredAtMs'?: (number | string | Long);
  /**
   * The members that were excluded at the recovery. They can never return.
   */
  'leftBehind'?: (string)[];
  /**
   * The most daemons that vote.
   */
  'votersMax'?: (number);
  /**
   * How many of the voters that answer now may fail before the mesh loses its quorum.
   */
  'toleratedFailures'?: (number);
  '_toleratedFailures'?: "toleratedFailures";
}

export interface ListVotersReply__Output {
  /**
   * By number.
   */
  'members': (_gpumesh_v1_Voter__Output)[];
  /**
   * The nodes that should vote.
   */
  'wanted': (string)[];
  /**
   * The leader's next step towards these voters, or what it waits for; empty once they vote.
   */
  'doing': (string);
  /**
   * The index at which the leader's log ends.
   */
  'lastIndex': (number);
  'term': (number);
  /**
   * A voter that has been lost for this long is replaced.
   */
  'voterReplaceAfterMs': (number);
  /**
   * Rises by one with each recovery, and jumps with each restore; then the time of the last one (0 for never).
   */
  'recoveryEpoch': (number);
  'recoveredAtMs': (number);
  /**
   * The members that were excluded at the recovery. They can never return.
   */
  'leftBehind': (string)[];
  /**
   * The most daemons that vote.
   */
  'votersMax': (number);
  /**
   * How many of the voters that answer now may fail before the mesh loses its quorum.
   */
  'toleratedFailures'?: (number);
  '_toleratedFailures'?: "toleratedFailures";
}
