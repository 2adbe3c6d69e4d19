// Original file: proto/gpumesh/v1/remote-shell.proto

import type { ShellOpen as _gpumesh_v1_ShellOpen, ShellOpen__Output as _gpumesh_v1_ShellOpen__Output } from '../../gpumesh/v1/ShellOpen.ts';
import type { ShellStop as _gpumesh_v1_ShellStop, ShellStop__Output as _gpumesh_v1_ShellStop__Output } from '../../gpumesh/v1/ShellStop.ts';

export interface ShellInput {
  'open'?: (_gpumesh_v1_ShellOpen | null);
  /**
   * Ends the command, because the caller has disappeared or was told to stop.
   */
  'stop'?: (_gpumesh_v1_ShellStop | null);
  'message'?: "open"|"stop";
}

export interface ShellInput__Output {
  'open'?: (_gpumesh_v1_ShellOpen__Output | null);
  /**
   * Ends the command, because the caller has disappeared or was told to stop.
   */
  'stop'?: (_gpumesh_v1_ShellStop__Output | null);
  'message'?: "open"|"stop";
}
