// Original file: proto/gpumesh/v1/sweeps.proto

import type { Trial as _gpumesh_v1_Trial, Trial__Output as _gpumesh_v1_Trial__Output } from '../../gpumesh/v1/Trial.ts';
import type { Long } from '@grpc/proto-loader';

export interface RankedTrial {
  /**
   * The trial's newest job.
   */
  'jobId'?: (number | string | Long);
  /**
   * As in Job.
   */
  'name'?: (string);
  /**
   * As in Job.
   */
  'state'?: (string);
  /**
   * Its parameters and its value.
   */
  'trial'?: (_gpumesh_v1_Trial | null);
}

export interface RankedTrial__Output {
  /**
   * The trial's newest job.
   */
  'jobId': (number);
  /**
   * As in Job.
   */
  'name': (string);
  /**
   * As in Job.
   */
  'state': (string);
  /**
   * Its parameters and its value.
   */
  'trial': (_gpumesh_v1_Trial__Output | null);
}
