// Original file: proto/gpumesh/v1/jobs.proto

import type { NetworkCut as _gpumesh_v1_NetworkCut, NetworkCut__Output as _gpumesh_v1_NetworkCut__Output } from '../../gpumesh/v1/NetworkCut.ts';

export interface AttemptNetwork {
  /**
   * The subnet, e.g. 10.1.0.0/24, or `the addresses of the mesh`.
   */
  'name'?: (string);
  /**
   * The speed of the slowest interface; 0 if a driver does not say.
   */
  'speedMbps'?: (number | string);
  /**
   * Why the ranks do not use this network; empty for the one that they use.
   */
  'reason'?: (string);
  'cuts'?: (_gpumesh_v1_NetworkCut)[];
}

export interface AttemptNetwork__Output {
  /**
   * The subnet, e.g. 10.1.0.0/24, or `the addresses of the mesh`.
   */
  'name': (string);
  /**
   * The speed of the slowest interface; 0 if a driver does not say.
   */
  'speedMbps': (number);
  /**
   * Why the ranks do not use this network; empty for the one that they use.
   */
  'reason': (string);
  'cuts': (_gpumesh_v1_NetworkCut__Output)[];
}
