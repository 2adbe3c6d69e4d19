// Original file: proto/gpumesh/v1/sweeps.proto

import type { Long } from '@grpc/proto-loader';

export interface GetSweepRequest {
  'sweepId'?: (number | string | Long);
  /**
   * The most trials in the ranking, up to 1000; absent for none.
   */
  'ranked'?: (number);
  '_ranked'?: "ranked";
}

export interface GetSweepRequest__Output {
  'sweepId': (number);
  /**
   * The most trials in the ranking, up to 1000; absent for none.
   */
  'ranked'?: (number);
  '_ranked'?: "ranked";
}
