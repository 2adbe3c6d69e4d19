// Original file: proto/gpumesh/v1/sweeps.proto

import type { SweepMetric as _gpumesh_v1_SweepMetric, SweepMetric__Output as _gpumesh_v1_SweepMetric__Output } from '../../gpumesh/v1/SweepMetric.ts';
import type { EarlyStopping as _gpumesh_v1_EarlyStopping, EarlyStopping__Output as _gpumesh_v1_EarlyStopping__Output } from '../../gpumesh/v1/EarlyStopping.ts';
import type { RankedTrial as _gpumesh_v1_RankedTrial, RankedTrial__Output as _gpumesh_v1_RankedTrial__Output } from '../../gpumesh/v1/RankedTrial.ts';
import type { ExportStatus as _gpumesh_v1_ExportStatus, ExportStatus__Output as _gpumesh_v1_ExportStatus__Output } from '../../gpumesh/v1/ExportStatus.ts';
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
  /**
   * All submitted trials have ended, and no more will follow.
   */
  'ended'?: (boolean);
  /**
   * As in the sweep's file.
   */
  'metric'?: (_gpumesh_v1_SweepMetric | null);
  /**
   * As in the sweep's file.
   */
  'earlyStopping'?: (_gpumesh_v1_EarlyStopping | null);
  /**
   * As in the sweep's file.
   */
  'maxFailures'?: (number);
  /**
   * How many of the cancelled trials were stopped early.
   */
  'stoppedEarly'?: (number);
  /**
   * The best of the trials that succeeded with a finite value; absent for none.
   */
  'bestJobId'?: (number | string | Long);
  /**
   * Set if a trial has succeeded and none has reported the metric, or if nodes have different images.
   */
  'warning'?: (string);
  /**
   * The trials that have a value, the best first: those that succeeded or still may, then the others, then NaN.
   */
  'ranking'?: (_gpumesh_v1_RankedTrial)[];
  /**
   * Absent if its trials have no export.
   */
  'export'?: (_gpumesh_v1_ExportStatus | null);
  /**
   * Only from StopSweep, as in CancelJobReply.
   */
  'remark'?: (string);
  '_heldBy'?: "heldBy";
  '_ended'?: "ended";
  '_metric'?: "metric";
  '_earlyStopping'?: "earlyStopping";
  '_maxFailures'?: "maxFailures";
  '_stoppedEarly'?: "stoppedEarly";
  '_bestJobId'?: "bestJobId";
  '_warning'?: "warning";
  '_export'?: "export";
  '_remark'?: "remark";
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
  /**
   * All submitted trials have ended, and no more will follow.
   */
  'ended'?: (boolean);
  /**
   * As in the sweep's file.
   */
  'metric'?: (_gpumesh_v1_SweepMetric__Output | null);
  /**
   * As in the sweep's file.
   */
  'earlyStopping'?: (_gpumesh_v1_EarlyStopping__Output | null);
  /**
   * As in the sweep's file.
   */
  'maxFailures'?: (number);
  /**
   * How many of the cancelled trials were stopped early.
   */
  'stoppedEarly'?: (number);
  /**
   * The best of the trials that succeeded with a finite value; absent for none.
   */
  'bestJobId'?: (number);
  /**
   * Set if a trial has succeeded and none has reported the metric, or if nodes have different images.
   */
  'warning'?: (string);
  /**
   * The trials that have a value, the best first: those that succeeded or still may, then the others, then NaN.
   */
  'ranking': (_gpumesh_v1_RankedTrial__Output)[];
  /**
   * Absent if its trials have no export.
   */
  'export'?: (_gpumesh_v1_ExportStatus__Output | null);
  /**
   * Only from StopSweep, as in CancelJobReply.
   */
  'remark'?: (string);
  '_heldBy'?: "heldBy";
  '_ended'?: "ended";
  '_metric'?: "metric";
  '_earlyStopping'?: "earlyStopping";
  '_maxFailures'?: "maxFailures";
  '_stoppedEarly'?: "stoppedEarly";
  '_bestJobId'?: "bestJobId";
  '_warning'?: "warning";
  '_export'?: "export";
  '_remark'?: "remark";
}
