// Original file: proto/gpumesh/v1/artifacts.proto

import type { LogRange as _gpumesh_v1_LogRange, LogRange__Output as _gpumesh_v1_LogRange__Output } from '../../gpumesh/v1/LogRange.ts';

export interface AppendLogsRequest {
  'origin'?: (string);
  'ranges'?: (_gpumesh_v1_LogRange)[];
}

export interface AppendLogsRequest__Output {
  'origin': (string);
  'ranges': (_gpumesh_v1_LogRange__Output)[];
}
