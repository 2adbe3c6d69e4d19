// Original file: proto/gpumesh/v1/jobs.proto

import type { ItemProgress as _gpumesh_v1_ItemProgress, ItemProgress__Output as _gpumesh_v1_ItemProgress__Output } from '../../gpumesh/v1/ItemProgress.ts';

export interface JobArray {
  /**
   * E.g. 0-999.
   */
  'indexes'?: (string);
  'members'?: (number);
  /**
   * The most members that run at one time; 0 for no limit.
   */
  'atOnce'?: (number);
  'membersByState'?: ({[key: string]: number});
  /**
   * Set for a map.
   */
  'items'?: (_gpumesh_v1_ItemProgress | null);
  '_items'?: "items";
}

export interface JobArray__Output {
  /**
   * E.g. 0-999.
   */
  'indexes': (string);
  'members': (number);
  /**
   * The most members that run at one time; 0 for no limit.
   */
  'atOnce': (number);
  'membersByState': ({[key: string]: number});
  /**
   * Set for a map.
   */
  'items'?: (_gpumesh_v1_ItemProgress__Output | null);
  '_items'?: "items";
}
