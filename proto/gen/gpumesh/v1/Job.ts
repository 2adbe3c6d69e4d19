// Original file: proto/gpumesh/v1/jobs.proto

import type { Wait as _gpumesh_v1_Wait, Wait__Output as _gpumesh_v1_Wait__Output } from '../../gpumesh/v1/Wait.ts';
import type { Attempt as _gpumesh_v1_Attempt, Attempt__Output as _gpumesh_v1_Attempt__Output } from '../../gpumesh/v1/Attempt.ts';
import type { JobArray as _gpumesh_v1_JobArray, JobArray__Output as _gpumesh_v1_JobArray__Output } from '../../gpumesh/v1/JobArray.ts';
import type { ArrayMember as _gpumesh_v1_ArrayMember, ArrayMember__Output as _gpumesh_v1_ArrayMember__Output } from '../../gpumesh/v1/ArrayMember.ts';
import type { Trial as _gpumesh_v1_Trial, Trial__Output as _gpumesh_v1_Trial__Output } from '../../gpumesh/v1/Trial.ts';
import type { Invocation as _gpumesh_v1_Invocation, Invocation__Output as _gpumesh_v1_Invocation__Output } from '../../gpumesh/v1/Invocation.ts';
import type { CheckpointStatus as _gpumesh_v1_CheckpointStatus, CheckpointStatus__Output as _gpumesh_v1_CheckpointStatus__Output } from '../../gpumesh/v1/CheckpointStatus.ts';
import type { JobPause as _gpumesh_v1_JobPause, JobPause__Output as _gpumesh_v1_JobPause__Output } from '../../gpumesh/v1/JobPause.ts';
import type { Goodput as _gpumesh_v1_Goodput, Goodput__Output as _gpumesh_v1_Goodput__Output } from '../../gpumesh/v1/Goodput.ts';
import type { ExportStatus as _gpumesh_v1_ExportStatus, ExportStatus__Output as _gpumesh_v1_ExportStatus__Output } from '../../gpumesh/v1/ExportStatus.ts';
import type { JobServer as _gpumesh_v1_JobServer, JobServer__Output as _gpumesh_v1_JobServer__Output } from '../../gpumesh/v1/JobServer.ts';
import type { JobComponent as _gpumesh_v1_JobComponent, JobComponent__Output as _gpumesh_v1_JobComponent__Output } from '../../gpumesh/v1/JobComponent.ts';
import type { Long } from '@grpc/proto-loader';

export interface Job {
  'id'?: (number | string | Long);
  'name'?: (string);
  'workspace'?: (string);
  'experiment'?: (string);
  'pool'?: (string);
  /**
   * low, normal or high.
   */
  'priority'?: (string);
  'nodeCount'?: (number);
  /**
   * queued, starting, running, terminating, succeeded, failed or cancelled.
   */
  'state'?: (string);
  'submittedAtMs'?: (number | string | Long);
  'submittedBy'?: (string);
  /**
   * When the newest attempt that ran was started.
   */
  'startedAtMs'?: (number | string | Long);
  'endedAtMs'?: (number | string | Long);
  /**
   * Valid once the state is succeeded or failed.
   */
  'exitCode'?: (number);
  /**
   * Why the job is in this state, in one line: what it waits for, or what ended it.
   */
  'reason'?: (string);
  /**
   * Set while the job is queued because no nodes are free for it.
   */
  'wait'?: (_gpumesh_v1_Wait | null);
  /**
   * Newest last. The active attempt, if any, is the last.
   */
  'attempts'?: (_gpumesh_v1_Attempt)[];
  /**
   * The job as the scheduler sees it, with all defaults, as a JSON document. It has only the names of secrets.
   */
  'specJson'?: (string);
  /**
   * The name of the toolkit block, e.g. customMpi.
   */
  'toolkit'?: (string);
  /**
   * Set for an array. Its state is that of the most advanced member, and once all have ended, the worst result.
   */
  'array'?: (_gpumesh_v1_JobArray | null);
  /**
   * Set for an array task.
   */
  'member'?: (_gpumesh_v1_ArrayMember | null);
  /**
   * Set for a trial of a sweep.
   */
  'trial'?: (_gpumesh_v1_Trial | null);
  /**
   * The number of the alternative with which it runs or last ran, from 1; 0 for the job's first choice.
   */
  'alternative'?: (number);
  /**
   * The names of the job's secrets.
   */
  'secrets'?: (string)[];
  /**
   * When its details and files were removed; 0 if they were not. Then only its number, name and outcome are known.
   */
  'removedAtMs'?: (number | string | Long);
  'removedBy'?: (string);
  /**
   * How often the job lost its nodes before it was done, and for how long its ranks had run for work that was then lost.
   */
  'evictions'?: (number);
  'lostMs'?: (number | string | Long);
  /**
   * How long its ranks have run in all.
   */
  'ranMs'?: (number | string | Long);
  /**
   * How long they ran up to the newest save, from the one before it or from their start; 0 if that is not known.
   */
  'saveGapMs'?: (number | string | Long);
  /**
   * How long its newest save took; 0 if it has never marked the beginning of one.
   */
  'saveMs'?: (number | string | Long);
  /**
   * How often the pool's other recent jobs lost their nodes, and in how much run time of a job of this size. Only GetJob
   * sets them, for a job that has lost work, or is on spot machines where it could.
   */
  'poolEvictions'?: (number);
  'poolRanMs'?: (number | string | Long);
  /**
   * Neither is set for a removed job, and an array has no checkpoint.
   */
  'invocation'?: (_gpumesh_v1_Invocation | null);
  'checkpoint'?: (_gpumesh_v1_CheckpointStatus | null);
  /**
   * The logs and results that were lost with deleted machines, a line for each of the last few; absent for none.
   */
  'lostFiles'?: (string);
  /**
   * The user who holds the job, or `mesh restore`; absent unless it is held. For an array, that of its next task.
   */
  'heldBy'?: (string);
  /**
   * Tunnels into the job follow the rules of user isolation. Only GetJob sets it, for a running job.
   */
  'isolated'?: (boolean);
  /**
   * Absent unless the job is paused. Its state stays `running`, or `terminating` while it copies its outputs.
   */
  'pause'?: (_gpumesh_v1_JobPause | null);
  /**
   * Why results on a spot or autoscaled node have no copy.
   */
  'filesAtRisk'?: (string);
  /**
   * Absent for a job that has not run, or whose record lacks it.
   */
  'goodput'?: (_gpumesh_v1_Goodput | null);
  /**
   * How long the running attempt has been paused in all, which does not count against its time limit; absent for 0.
   */
  'pausedMs'?: (number | string | Long);
  /**
   * The GPUs that it has, had or asks for, on all nodes. Absent while it waits for whole nodes.
   */
  'gpus'?: (number | string);
  /**
   * Absent unless the job is about to be cancelled for its idle GPUs.
   */
  'idleWarning'?: (string);
  /**
   * The work that would be lost if it ended now, in words. Only GetJob sets it, while the job or a task runs.
   */
  'unsavedWork'?: (string);
  /**
   * Absent for a job without an export.
   */
  'export'?: (_gpumesh_v1_ExportStatus | null);
  /**
   * All its warnings, each on a line; absent for none. An array that has ended sums up those that nodes gave its tasks.
   */
  'warning'?: (string);
  /**
   * Set while a job with a readiness check runs.
   */
  'server'?: (_gpumesh_v1_JobServer | null);
  /**
   * The components of a job that has some, the main one first. Its nodes, GPUs, start and cost are then those of the whole. Its
   * attempts, invocation, logs and files are those of the main component.
   */
  'components'?: (_gpumesh_v1_JobComponent)[];
  /**
   * Set if this is not a job of its own, but another component than the main one. Lists leave these out.
   */
  'component'?: (_gpumesh_v1_JobComponent | null);
  /**
   * Set if a word tells users more than `state`: held or paused.
   */
  'displayState'?: (string);
  '_isolated'?: "isolated";
  '_lostFiles'?: "lostFiles";
  '_heldBy'?: "heldBy";
  '_pause'?: "pause";
  '_filesAtRisk'?: "filesAtRisk";
  '_goodput'?: "goodput";
  '_pausedMs'?: "pausedMs";
  '_gpus'?: "gpus";
  '_idleWarning'?: "idleWarning";
  '_unsavedWork'?: "unsavedWork";
  '_export'?: "export";
  '_warning'?: "warning";
  '_server'?: "server";
  '_component'?: "component";
  '_displayState'?: "displayState";
}

export interface Job__Output {
  'id': (number);
  'name': (string);
  'workspace': (string);
  'experiment': (string);
  'pool': (string);
  /**
   * low, normal or high.
   */
  'priority': (string);
  'nodeCount': (number);
  /**
   * queued, starting, running, terminating, succeeded, failed or cancelled.
   */
  'state': (string);
  'submittedAtMs': (number);
  'submittedBy': (string);
  /**
   * When the newest attempt that ran was started.
   */
  'startedAtMs': (number);
  'endedAtMs': (number);
  /**
   * Valid once the state is succeeded or failed.
   */
  'exitCode': (number);
  /**
   * Why the job is in this state, in one line: what it waits for, or what ended it.
   */
  'reason': (string);
  /**
   * Set while the job is queued because no nodes are free for it.
   */
  'wait': (_gpumesh_v1_Wait__Output | null);
  /**
   * Newest last. The active attempt, if any, is the last.
   */
  'attempts': (_gpumesh_v1_Attempt__Output)[];
  /**
   * The job as the scheduler sees it, with all defaults, as a JSON document. It has only the names of secrets.
   */
  'specJson': (string);
  /**
   * The name of the toolkit block, e.g. customMpi.
   */
  'toolkit': (string);
  /**
   * Set for an array. Its state is that of the most advanced member, and once all have ended, the worst result.
   */
  'array': (_gpumesh_v1_JobArray__Output | null);
  /**
   * Set for an array task.
   */
  'member': (_gpumesh_v1_ArrayMember__Output | null);
  /**
   * Set for a trial of a sweep.
   */
  'trial': (_gpumesh_v1_Trial__Output | null);
  /**
   * The number of the alternative with which it runs or last ran, from 1; 0 for the job's first choice.
   */
  'alternative': (number);
  /**
   * The names of the job's secrets.
   */
  'secrets': (string)[];
  /**
   * When its details and files were removed; 0 if they were not. Then only its number, name and outcome are known.
   */
  'removedAtMs': (number);
  'removedBy': (string);
  /**
   * How often the job lost its nodes before it was done, and for how long its ranks had run for work that was then lost.
   */
  'evictions': (number);
  'lostMs': (number);
  /**
   * How long its ranks have run in all.
   */
  'ranMs': (number);
  /**
   * How long they ran up to the newest save, from the one before it or from their start; 0 if that is not known.
   */
  'saveGapMs': (number);
  /**
   * How long its newest save took; 0 if it has never marked the beginning of one.
   */
  'saveMs': (number);
  /**
   * How often the pool's other recent jobs lost their nodes, and in how much run time of a job of this size. Only GetJob
   * sets them, for a job that has lost work, or is on spot machines where it could.
   */
  'poolEvictions': (number);
  'poolRanMs': (number);
  /**
   * Neither is set for a removed job, and an array has no checkpoint.
   */
  'invocation': (_gpumesh_v1_Invocation__Output | null);
  'checkpoint': (_gpumesh_v1_CheckpointStatus__Output | null);
  /**
   * The logs and results that were lost with deleted machines, a line for each of the last few; absent for none.
   */
  'lostFiles'?: (string);
  /**
   * The user who holds the job, or `mesh restore`; absent unless it is held. For an array, that of its next task.
   */
  'heldBy'?: (string);
  /**
   * Tunnels into the job follow the rules of user isolation. Only GetJob sets it, for a running job.
   */
  'isolated'?: (boolean);
  /**
   * Absent unless the job is paused. Its state stays `running`, or `terminating` while it copies its outputs.
   */
  'pause'?: (_gpumesh_v1_JobPause__Output | null);
  /**
   * Why results on a spot or autoscaled node have no copy.
   */
  'filesAtRisk'?: (string);
  /**
   * Absent for a job that has not run, or whose record lacks it.
   */
  'goodput'?: (_gpumesh_v1_Goodput__Output | null);
  /**
   * How long the running attempt has been paused in all, which does not count against its time limit; absent for 0.
   */
  'pausedMs'?: (number);
  /**
   * The GPUs that it has, had or asks for, on all nodes. Absent while it waits for whole nodes.
   */
  'gpus'?: (number);
  /**
   * Absent unless the job is about to be cancelled for its idle GPUs.
   */
  'idleWarning'?: (string);
  /**
   * The work that would be lost if it ended now, in words. Only GetJob sets it, while the job or a task runs.
   */
  'unsavedWork'?: (string);
  /**
   * Absent for a job without an export.
   */
  'export'?: (_gpumesh_v1_ExportStatus__Output | null);
  /**
   * All its warnings, each on a line; absent for none. An array that has ended sums up those that nodes gave its tasks.
   */
  'warning'?: (string);
  /**
   * Set while a job with a readiness check runs.
   */
  'server'?: (_gpumesh_v1_JobServer__Output | null);
  /**
   * The components of a job that has some, the main one first. Its nodes, GPUs, start and cost are then those of the whole. Its
   * attempts, invocation, logs and files are those of the main component.
   */
  'components': (_gpumesh_v1_JobComponent__Output)[];
  /**
   * Set if this is not a job of its own, but another component than the main one. Lists leave these out.
   */
  'component'?: (_gpumesh_v1_JobComponent__Output | null);
  /**
   * Set if a word tells users more than `state`: held or paused.
   */
  'displayState'?: (string);
  '_isolated'?: "isolated";
  '_lostFiles'?: "lostFiles";
  '_heldBy'?: "heldBy";
  '_pause'?: "pause";
  '_filesAtRisk'?: "filesAtRisk";
  '_goodput'?: "goodput";
  '_pausedMs'?: "pausedMs";
  '_gpus'?: "gpus";
  '_idleWarning'?: "idleWarning";
  '_unsavedWork'?: "unsavedWork";
  '_export'?: "export";
  '_warning'?: "warning";
  '_server'?: "server";
  '_component'?: "component";
  '_displayState'?: "displayState";
}
