// Original file: proto/gpumesh/v1/usage.proto

import type { UsageLine as _gpumesh_v1_UsageLine, UsageLine__Output as _gpumesh_v1_UsageLine__Output } from '../../gpumesh/v1/UsageLine.ts';

export interface GetUsageReply {
  'lines'?: (_gpumesh_v1_UsageLine)[];
}

export interface GetUsageReply__Output {
  'lines': (_gpumesh_v1_UsageLine__Output)[];
}
