// Original file: proto/gpumesh/v1/job-search.proto

import type { Long } from '@grpc/proto-loader';

export interface SelectedJob {
  /**
   * The number of a job, an array, a task or a sweep.
   */
  'id'?: (number | string | Long);
  /**
   * As users write it: `12`, `12_7` or `12+gen`.
   */
  'label'?: (string);
  'isSweep'?: (boolean);
}

export interface SelectedJob__Output {
  /**
   * The number of a job, an array, a task or a sweep.
   */
  'id': (number);
  /**
   * As users write it: `12`, `12_7` or `12+gen`.
   */
  'label': (string);
  'isSweep': (boolean);
}
