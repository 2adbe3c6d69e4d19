// Original file: proto/gpumesh/v1/tunnels.proto

import type { Terminal as _gpumesh_v1_Terminal, Terminal__Output as _gpumesh_v1_Terminal__Output } from '../../gpumesh/v1/Terminal.ts';
import type { NodeLauncher as _gpumesh_v1_NodeLauncher, NodeLauncher__Output as _gpumesh_v1_NodeLauncher__Output } from '../../gpumesh/v1/NodeLauncher.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * Runs like the rank, with its user, environment, folder, limits and GPUs, and ends with its attempt at the latest.
 * Safe to repeat: the same id attaches to the running command, from the given offsets.
 */
export interface UserCommand {
  /**
   * Chosen by the caller and unique in the attempt: 8 to 32 characters of [a-z0-9].
   */
  'id'?: (string);
  /**
   * Run by `/bin/sh -c`.
   */
  'commandLine'?: (string);
  /**
   * Set if the command needs a terminal. Then all its output comes as `data`.
   */
  'terminal'?: (_gpumesh_v1_Terminal | null);
  'stdoutOffset'?: (number | string | Long);
  'stderrOffset'?: (number | string | Long);
  /**
   * How many bytes of input the caller has sent so far, and how many of them it knows were taken.
   */
  'inputSent'?: (number | string | Long);
  'inputTaken'?: (number | string | Long);
  /**
   * Processes that it leaves behind go on until the job ends, and a stop only hangs up, as with ssh.
   */
  'keepsChildren'?: (boolean);
  /**
   * Gives it the variables of a job that runs it on every node, such as torchrun's, instead of those of the rank.
   */
  'launcher'?: (_gpumesh_v1_NodeLauncher | null);
}

/**
 * Runs like the rank, with its user, environment, folder, limits and GPUs, and ends with its attempt at the latest.
 * Safe to repeat: the same id attaches to the running command, from the given offsets.
 */
export interface UserCommand__Output {
  /**
   * Chosen by the caller and unique in the attempt: 8 to 32 characters of [a-z0-9].
   */
  'id': (string);
  /**
   * Run by `/bin/sh -c`.
   */
  'commandLine': (string);
  /**
   * Set if the command needs a terminal. Then all its output comes as `data`.
   */
  'terminal': (_gpumesh_v1_Terminal__Output | null);
  'stdoutOffset': (number);
  'stderrOffset': (number);
  /**
   * How many bytes of input the caller has sent so far, and how many of them it knows were taken.
   */
  'inputSent': (number);
  'inputTaken': (number);
  /**
   * Processes that it leaves behind go on until the job ends, and a stop only hangs up, as with ssh.
   */
  'keepsChildren': (boolean);
  /**
   * Gives it the variables of a job that runs it on every node, such as torchrun's, instead of those of the rank.
   */
  'launcher': (_gpumesh_v1_NodeLauncher__Output | null);
}
