// Original file: proto/gpumesh/v1/jobs.proto

import type { Fault as _gpumesh_v1_Fault, Fault__Output as _gpumesh_v1_Fault__Output } from '../../gpumesh/v1/Fault.ts';
import type { Wait as _gpumesh_v1_Wait, Wait__Output as _gpumesh_v1_Wait__Output } from '../../gpumesh/v1/Wait.ts';
import type { JobChange as _gpumesh_v1_JobChange, JobChange__Output as _gpumesh_v1_JobChange__Output } from '../../gpumesh/v1/JobChange.ts';
import type { StartTimes as _gpumesh_v1_StartTimes, StartTimes__Output as _gpumesh_v1_StartTimes__Output } from '../../gpumesh/v1/StartTimes.ts';
import type { Long } from '@grpc/proto-loader';

export interface Explanation {
  /**
   * Why the job would be refused. If this is set, nothing else is.
   */
  'faults'?: (_gpumesh_v1_Fault)[];
  /**
   * starts, getsRoom (it starts once preempted jobs have left its nodes), waits, or the state of a job that is not
   * queued.
   */
  'outcome'?: (string);
  /**
   * The job's activity or its reason to wait, in one line.
   */
  'summary'?: (string);
  /**
   * The nodes where it would start.
   */
  'nodes'?: (string)[];
  /**
   * The jobs that it would preempt. They are queued again.
   */
  'preempts'?: (number | string | Long)[];
  'wait'?: (_gpumesh_v1_Wait | null);
  /**
   * The smallest change of each kind.
   */
  'changes'?: (_gpumesh_v1_JobChange)[];
  /**
   * The number of the alternative with which it would start, as in Job.
   */
  'alternative'?: (number);
  /**
   * For a job that waits for capacity, if the jobs that it waits for have time limits.
   */
  'starts'?: (_gpumesh_v1_StartTimes | null);
  /**
   * The users of the jobs in `preempts`, and their unsaved work, in words.
   */
  'losses'?: (string);
  /**
   * For the nodes on which it will probably start: each thing that they fetch beforehand, on a line. Absent for none.
   */
  'prefetch'?: (string);
  '_losses'?: "losses";
  '_prefetch'?: "prefetch";
}

export interface Explanation__Output {
  /**
   * Why the job would be refused. If this is set, nothing else is.
   */
  'faults': (_gpumesh_v1_Fault__Output)[];
  /**
   * starts, getsRoom (it starts once preempted jobs have left its nodes), waits, or the state of a job that is not
   * queued.
   */
  'outcome': (string);
  /**
   * The job's activity or its reason to wait, in one line.
   */
  'summary': (string);
  /**
   * The nodes where it would start.
   */
  'nodes': (string)[];
  /**
   * The jobs that it would preempt. They are queued again.
   */
  'preempts': (number)[];
  'wait': (_gpumesh_v1_Wait__Output | null);
  /**
   * The smallest change of each kind.
   */
  'changes': (_gpumesh_v1_JobChange__Output)[];
  /**
   * The number of the alternative with which it would start, as in Job.
   */
  'alternative': (number);
  /**
   * For a job that waits for capacity, if the jobs that it waits for have time limits.
   */
  'starts': (_gpumesh_v1_StartTimes__Output | null);
  /**
   * The users of the jobs in `preempts`, and their unsaved work, in words.
   */
  'losses'?: (string);
  /**
   * For the nodes on which it will probably start: each thing that they fetch beforehand, on a line. Absent for none.
   */
  'prefetch'?: (string);
  '_losses'?: "losses";
  '_prefetch'?: "prefetch";
}
