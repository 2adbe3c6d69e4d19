// Original file: proto/gpumesh/v1/waits.proto

import type { NodeWait as _gpumesh_v1_NodeWait, NodeWait__Output as _gpumesh_v1_NodeWait__Output } from '../../gpumesh/v1/NodeWait.ts';

/**
 * Why a job waits, with numbers.
 */
export interface Wait {
  'summary'?: (string);
  /**
   * How many nodes the gang needs, and how many could take a part of it now.
   */
  'nodesNeeded'?: (number);
  'nodesAvailable'?: (number);
  'nodes'?: (_gpumesh_v1_NodeWait)[];
  /**
   * In a job with components: the one that the nodes are about.
   */
  'component'?: (string);
  '_component'?: "component";
}

/**
 * Why a job waits, with numbers.
 */
export interface Wait__Output {
  'summary': (string);
  /**
   * How many nodes the gang needs, and how many could take a part of it now.
   */
  'nodesNeeded': (number);
  'nodesAvailable': (number);
  'nodes': (_gpumesh_v1_NodeWait__Output)[];
  /**
   * In a job with components: the one that the nodes are about.
   */
  'component'?: (string);
  '_component'?: "component";
}
