// Original file: proto/gpumesh/v1/hub.proto

import type { Content as _gpumesh_v1_Content, Content__Output as _gpumesh_v1_Content__Output } from '../../gpumesh/v1/Content.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * The last message of a call is no `text`.
 */
export interface HubProgress {
  /**
   * Such as `3.2 GB of 12.0 GB, 410.0 MB/s, 22s left`.
   */
  'text'?: (string);
  /**
   * The node has the files as this tree.
   */
  'stored'?: (_gpumesh_v1_Content | null);
  /**
   * Why no node would get them with this token.
   */
  'refusal'?: (string);
  /**
   * Why the node did not get them this time.
   */
  'outage'?: (string);
  /**
   * With `outage`: the hub limits the rate of requests for so long.
   */
  'waitMs'?: (number | string | Long);
  /**
   * With `refusal`: it counts only if it lasts.
   */
  'mayPass'?: (boolean);
  '_text'?: "text";
  '_stored'?: "stored";
  '_refusal'?: "refusal";
  '_outage'?: "outage";
  '_waitMs'?: "waitMs";
  '_mayPass'?: "mayPass";
}

/**
 * The last message of a call is no `text`.
 */
export interface HubProgress__Output {
  /**
   * Such as `3.2 GB of 12.0 GB, 410.0 MB/s, 22s left`.
   */
  'text'?: (string);
  /**
   * The node has the files as this tree.
   */
  'stored'?: (_gpumesh_v1_Content__Output | null);
  /**
   * Why no node would get them with this token.
   */
  'refusal'?: (string);
  /**
   * Why the node did not get them this time.
   */
  'outage'?: (string);
  /**
   * With `outage`: the hub limits the rate of requests for so long.
   */
  'waitMs'?: (number);
  /**
   * With `refusal`: it counts only if it lasts.
   */
  'mayPass'?: (boolean);
  '_text'?: "text";
  '_stored'?: "stored";
  '_refusal'?: "refusal";
  '_outage'?: "outage";
  '_waitMs'?: "waitMs";
  '_mayPass'?: "mayPass";
}
