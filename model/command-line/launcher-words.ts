import { quote as quoteWord } from "../text/shell-word.ts";

export interface LauncherOption {
  /** The name in the tools' sources: `--num_gpus`, also for `--num-gpus`. */
  readonly name: string;
  /** With its quotes. */
  readonly value?: string;
  readonly typed: string;
}

/**
 * The options without a value of torchrun, accelerate and deepspeed (from their `get_args_parser`,
 * `launch_command_parser` and `parse_args`).
 */
const FLAGS: ReadonlySet<string> = new Set(
  `-h --help -m --module --no_python -q --quiet --debug
  --standalone --run_path --virtual_local_rank --use_env
  --cpu --mps --ipex --tpu --multi_gpu --use_xpu --use_deepspeed --use_fsdp --use_megatron_lm --use_parallelism_config --same_network
  --enable_cpu_affinity --dynamo_use_fullgraph --dynamo_use_dynamic --dynamo_use_regional_compilation --downcast_bf16
  --fp8_use_autocast_during_eval --tpu_cluster --no_tpu_cluster --tpu_use_sudo
  --no_local_rank --no_ssh --no_ssh_check --force_multi --save_pid --elastic_training --bind_cores_to_rank`.split(
    /\s+/,
  ),
);

/** One word of a shell command line, and the space after it. A backslash at the end of a line counts as space. */
const WORD = /^((?:[^\s'"\\]|\\[^\n]|'[^']*'|"(?:\\[^]|[^"\\])*")*)(?:\s|\\\n)*/;

/** Splits a launcher's own options from the command that it starts. */
export function optionsBefore(
  text: string,
  takesValue = (name: string): boolean => !FLAGS.has(name),
): {
  readonly options: readonly LauncherOption[];
  readonly rest: string;
} {
  const options: LauncherOption[] = [];
  let rest = text.replace(/^(?:\s|\\\n)+/, "");
  const next = (): string => {
    const [spaced, word = ""] = WORD.exec(rest) ?? [""];
    rest = rest.slice(spaced.length);
    return word;
  };
  while (/^'?-/.test(rest)) {
    const typed = next();
    // A quote is never closed. The shell will say so.
    if (typed === "") break;
    const quoted = /^'([^']*)'$/.exec(typed)?.[1];
    const [option = "", value] = (quoted ?? typed).split(/=(.*)/s, 2);
    const name = option.replaceAll(/(?<=\w)-/g, "_");
    if (value !== undefined)
      options.push({ name, value: quoted === undefined ? value : quoteWord(value), typed });
    else if (!takesValue(name)) options.push({ name, typed });
    else {
      const following = next();
      options.push({ name, value: following, typed: `${typed} ${following}` });
    }
  }
  return { options, rest };
}
