// Original file: proto/gpumesh/v1/usage.proto

import type { Share as _gpumesh_v1_Share, Share__Output as _gpumesh_v1_Share__Output } from '../../gpumesh/v1/Share.ts';

export interface ListSharesReply {
  'shares'?: (_gpumesh_v1_Share)[];
}

export interface ListSharesReply__Output {
  'shares': (_gpumesh_v1_Share__Output)[];
}
