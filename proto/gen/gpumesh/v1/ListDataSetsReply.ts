// Original file: proto/gpumesh/v1/data.proto

import type { DataSet as _gpumesh_v1_DataSet, DataSet__Output as _gpumesh_v1_DataSet__Output } from '../../gpumesh/v1/DataSet.ts';

export interface ListDataSetsReply {
  /**
   * Sorted by name.
   */
  'dataSets'?: (_gpumesh_v1_DataSet)[];
  /**
   * Always set: all nodes can read a data set from PutTree.
   */
  'takesTrees'?: (boolean);
  /**
   * The same for a job's code and items.
   */
  'takesCodeTrees'?: (boolean);
}

export interface ListDataSetsReply__Output {
  /**
   * Sorted by name.
   */
  'dataSets': (_gpumesh_v1_DataSet__Output)[];
  /**
   * Always set: all nodes can read a data set from PutTree.
   */
  'takesTrees': (boolean);
  /**
   * The same for a job's code and items.
   */
  'takesCodeTrees': (boolean);
}
