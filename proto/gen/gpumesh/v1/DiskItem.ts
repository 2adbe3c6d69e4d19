// Original file: proto/gpumesh/v1/storage.proto

import type { Long } from '@grpc/proto-loader';

export interface DiskItem {
  'kind'?: (string);
  'bytes'?: (number | string | Long);
  'jobId'?: (number | string | Long);
  /**
   * An account's uid.
   */
  'uid'?: (number | string | Long);
  /**
   * The id of a data set's content.
   */
  'content'?: (string);
  'owner'?: "jobId"|"uid"|"content";
}

export interface DiskItem__Output {
  'kind': (string);
  'bytes': (number);
  'jobId'?: (number);
  /**
   * An account's uid.
   */
  'uid'?: (number);
  /**
   * The id of a data set's content.
   */
  'content'?: (string);
  'owner'?: "jobId"|"uid"|"content";
}
