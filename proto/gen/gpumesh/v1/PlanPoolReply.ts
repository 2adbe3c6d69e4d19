// Original file: proto/gpumesh/v1/scaling-plans.proto

import type { PlannedMachine as _gpumesh_v1_PlannedMachine, PlannedMachine__Output as _gpumesh_v1_PlannedMachine__Output } from '../../gpumesh/v1/PlannedMachine.ts';
import type { Fault as _gpumesh_v1_Fault, Fault__Output as _gpumesh_v1_Fault__Output } from '../../gpumesh/v1/Fault.ts';
import type { Long } from '@grpc/proto-loader';

export interface PlanPoolReply {
  'machines'?: (_gpumesh_v1_PlannedMachine)[];
  /**
   * Why the pool gets no machines at present; empty if it does.
   */
  'trouble'?: (string);
  /**
   * The first jobs that wait in the pool and for which it makes no machine; 0 for the job of the request.
   */
  'unserved'?: (number | string | Long)[];
  /**
   * Of one dedicated machine; absent if it is not known.
   */
  'pricePerHour'?: (number | string);
  /**
   * All faults of the job in the request. If there are any, the other fields are empty.
   */
  'faults'?: (_gpumesh_v1_Fault)[];
  /**
   * As in Pool, for the machines that it would have.
   */
  'costPerHour'?: (number | string);
  '_pricePerHour'?: "pricePerHour";
  '_costPerHour'?: "costPerHour";
}

export interface PlanPoolReply__Output {
  'machines': (_gpumesh_v1_PlannedMachine__Output)[];
  /**
   * Why the pool gets no machines at present; empty if it does.
   */
  'trouble': (string);
  /**
   * The first jobs that wait in the pool and for which it makes no machine; 0 for the job of the request.
   */
  'unserved': (number)[];
  /**
   * Of one dedicated machine; absent if it is not known.
   */
  'pricePerHour'?: (number);
  /**
   * All faults of the job in the request. If there are any, the other fields are empty.
   */
  'faults': (_gpumesh_v1_Fault__Output)[];
  /**
   * As in Pool, for the machines that it would have.
   */
  'costPerHour'?: (number);
  '_pricePerHour'?: "pricePerHour";
  '_costPerHour'?: "costPerHour";
}
