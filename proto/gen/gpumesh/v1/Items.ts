// Original file: proto/gpumesh/v1/submit.proto

import type { Content as _gpumesh_v1_Content, Content__Output as _gpumesh_v1_Content__Output } from '../../gpumesh/v1/Content.ts';

/**
 * The items of a map. A task's command line gets its batch as "$@".
 */
export interface Items {
  /**
   * From PutContent, or from PutTree: then the bytes of its files, joined in the order of their paths.
   * Each batch has two sections: its items, each ended by NUL, and a tar file that is unpacked in the
   * task's working directory, or nothing. A table follows with the offset of each section and of itself, each as 6
   * bytes, big-endian.
   */
  'content'?: (_gpumesh_v1_Content | null);
  /**
   * The number of items, at most a million.
   */
  'count'?: (number);
  /**
   * The number of items in each batch but the last.
   */
  'batch'?: (number);
  /**
   * The map succeeds with up to so many failed items. No task starts once more items, or more tasks, have failed.
   */
  'maxFailures'?: (number);
  /**
   * Put before each item, after the job's variables in it are replaced.
   */
  'prefix'?: (string);
  /**
   * One failed item makes the map fail. `max_failures` then only stops its tasks; give `count` to run all items.
   */
  'allMustSucceed'?: (boolean);
  /**
   * The pattern by which the items were found in the working directory. A task fails if its job's chain brings further
   * files that match it into a folder that has items.
   */
  'over'?: (string);
  '_allMustSucceed'?: "allMustSucceed";
  '_over'?: "over";
}

/**
 * The items of a map. A task's command line gets its batch as "$@".
 */
export interface Items__Output {
  /**
   * From PutContent, or from PutTree: then the bytes of its files, joined in the order of their paths.
   * Each batch has two sections: its items, each ended by NUL, and a tar file that is unpacked in the
   * task's working directory, or nothing. A table follows with the offset of each section and of itself, each as 6
   * bytes, big-endian.
   */
  'content': (_gpumesh_v1_Content__Output | null);
  /**
   * The number of items, at most a million.
   */
  'count': (number);
  /**
   * The number of items in each batch but the last.
   */
  'batch': (number);
  /**
   * The map succeeds with up to so many failed items. No task starts once more items, or more tasks, have failed.
   */
  'maxFailures': (number);
  /**
   * Put before each item, after the job's variables in it are replaced.
   */
  'prefix': (string);
  /**
   * One failed item makes the map fail. `max_failures` then only stops its tasks; give `count` to run all items.
   */
  'allMustSucceed'?: (boolean);
  /**
   * The pattern by which the items were found in the working directory. A task fails if its job's chain brings further
   * files that match it into a folder that has items.
   */
  'over'?: (string);
  '_allMustSucceed'?: "allMustSucceed";
  '_over'?: "over";
}
