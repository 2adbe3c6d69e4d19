// Original file: proto/gpumesh/v1/hub.proto

import type { Long } from '@grpc/proto-loader';

export interface HubNodeReply {
  /**
   * 3 if the node has the same tree, 2 if it has begun this download, 1 if it has another of the trees, else 0.
   */
  'headStart'?: (number);
  /**
   * Of the disk that would get the download.
   */
  'freeBytes'?: (number | string | Long);
  'totalBytes'?: (number | string | Long);
}

export interface HubNodeReply__Output {
  /**
   * 3 if the node has the same tree, 2 if it has begun this download, 1 if it has another of the trees, else 0.
   */
  'headStart': (number);
  /**
   * Of the disk that would get the download.
   */
  'freeBytes': (number);
  'totalBytes': (number);
}
