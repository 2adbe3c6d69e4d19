// Original file: proto/gpumesh/v1/sweeps.proto

import type { Long } from '@grpc/proto-loader';

export interface Sweep {
  'id'?: (number | string | Long);
  'name'?: (string);
  'trials'?: (number);
  /**
   * The most trials that are queued or run at one time.
   */
  'atOnce'?: (number);
  /**
   * Counts the submitted trials by the state of their newest job, except those that will be submitted again.
   */
  'trialsByState'?: ({[key: string]: number});
  'submittedAtMs'?: (number | string | Long);
  'submittedBy'?: (string);
  /**
   * Why no more trials are submitted; empty while the sweep goes on.
   */
  'stopped'?: (string);
  'sweepFile'?: (string);
  /**
   * As in Job.
   */
  'heldBy'?: (string);
  '_heldBy'?: "heldBy";
}

export interface Sweep__Output {
  'id': (number);
  'name': (string);
  'trials': (number);
  /**
   * The most trials that are queued or run at one time.
   */
  'atOnce': (number);
  /**
   * Counts the submitted trials by the state of their newest job, except those that will be submitted again.
   */
  'trialsByState': ({[key: string]: number});
  'submittedAtMs': (number);
  'submittedBy': (string);
  /**
   * Why no more trials are submitted; empty while the sweep goes on.
   */
  'stopped': (string);
  'sweepFile': (string);
  /**
   * As in Job.
   */
  'heldBy'?: (string);
  '_heldBy'?: "heldBy";
}
