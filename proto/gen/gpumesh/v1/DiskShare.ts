// Original file: proto/gpumesh/v1/storage.proto

import type { DiskShare as _gpumesh_v1_DiskShare, DiskShare__Output as _gpumesh_v1_DiskShare__Output } from '../../gpumesh/v1/DiskShare.ts';
import type { Long } from '@grpc/proto-loader';

export interface DiskShare {
  'name'?: (string);
  'bytes'?: (number | string | Long);
  /**
   * Its bytes by kind.
   */
  'kinds'?: (_gpumesh_v1_DiskShare)[];
  /**
   * Of a job.
   */
  'jobId'?: (number | string | Long);
  'user'?: (string);
  '_jobId'?: "jobId";
  '_user'?: "user";
}

export interface DiskShare__Output {
  'name': (string);
  'bytes': (number);
  /**
   * Its bytes by kind.
   */
  'kinds': (_gpumesh_v1_DiskShare__Output)[];
  /**
   * Of a job.
   */
  'jobId'?: (number);
  'user'?: (string);
  '_jobId'?: "jobId";
  '_user'?: "user";
}
