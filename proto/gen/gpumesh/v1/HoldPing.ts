// Original file: proto/gpumesh/v1/witnesses.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Numbered from 1 in each stream.
 */
export interface HoldPing {
  'sequence'?: (number | string | Long);
}

/**
 * Numbered from 1 in each stream.
 */
export interface HoldPing__Output {
  'sequence': (number);
}
