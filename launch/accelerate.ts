/** The choices that the user's own options for `accelerate launch` contain. */
export interface AccelerateChoice {
  /** Whether the options say how the processes train together. */
  readonly isTold?: boolean;
  readonly onCpu?: boolean;
  /** As shell words. */
  readonly configFile?: string | undefined;
  readonly processes?: string | undefined;
}

/** Where accelerate looks for a config file: accelerate, src/accelerate/commands/config/config_args.py. */
const DEFAULT_CONFIG =
  '"${HF_HOME:-${XDG_CACHE_HOME:-$HOME/.cache}/huggingface}"/accelerate/default_config.*';

/**
 * A call of `accelerate launch` that joins the processes of all nodes in one group, for a shell that has torchrun's
 * variables (`PET_*`). It follows src/accelerate/commands/launch.py, `_validate_launch_command`:
 * - Without an option or a config file that says how to train, accelerate counts the GPUs of its own machine. With
 *   one GPU or none it starts a single process that knows no other.
 * - `--multi_gpu` starts torchrun, also for CPUs, and overrides a config file. accelerate refuses it for a total of
 *   one process, even if several nodes should share that one.
 * - A config file may name GPUs by number, which may be other jobs' GPUs. It may also name DeepSpeed's launchers that
 *   call the other nodes by ssh.
 *
 * @param start the launcher
 */
export function accelerateCall(start: string, choice: AccelerateChoice = {}): string {
  const { isTold = false, onCpu = false, configFile = DEFAULT_CONFIG } = choice;
  const processes = choice.processes ?? '"$((PET_NNODES * PET_NPROC_PER_NODE))"';
  const alone = onCpu ? "echo --cpu" : ":";
  const toldByConfig = `grep -Eqs 'distributed_type[^A-Z]+(DEEPSPEED|FSDP|MEGATRON_LM|TPU|XLA)' ${configFile}`;
  const manner = `$(if [ "$PET_NNODES"/${processes} = 1/1 ]; then ${alone}; else ${toldByConfig} || echo --multi_gpu; fi)`;
  return [
    ...(onCpu ? ["ACCELERATE_USE_CPU=true"] : []),
    start,
    `--num_machines "$PET_NNODES" --num_processes ${processes} --machine_rank "$PET_NODE_RANK"`,
    '--main_process_ip "$PET_MASTER_ADDR" --main_process_port "$PET_MASTER_PORT"',
    "--gpu_ids all --deepspeed_multinode_launcher standard",
    ...(isTold ? [] : [manner]),
  ].join(" ");
}
