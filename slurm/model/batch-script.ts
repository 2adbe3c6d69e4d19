import { SlurmError } from "./getopt.ts";
import { Options } from "./options.ts";

/** A script reaches its node in variables, and Linux usually allows 2 MiB for all of them. */
export const SCRIPT_LENGTH_MAX = 256_000;

/** The input variables of sbatch(1), with their options. Most have their option's name. */
const INPUT_VARIABLES = {
  ...Object.fromEntries(
    `account acctg-freq batch cluster-constraint clusters consolidate-segments constraint container container-id core-spec
    cpus-per-gpu delay-boot distribution error exclusive export get-user-env gpu-bind gpu-freq gpus gpus-per-node
    gpus-per-socket gpus-per-task gres gres-flags hint ignore-pbs input job-name mem-bind mem-per-cpu mem-per-gpu network
    no-kill no-requeue no-upload open-mode output overcommit partition power profile qos requeue reservation runtime signal
    spread-job spread-segments thread-spec threads-per-core tres-bind tres-per-task use-min-nodes wait wait-all-nodes wckey`
      .split(/\s+/)
      .map((name) => [`SBATCH_${name.toUpperCase().replaceAll("-", "_")}`, name]),
  ),
  SBATCH_ARRAY_INX: "array",
  SBATCH_BURST_BUFFER: "bb",
  SBATCH_CPU_FREQ_REQ: "cpu-freq",
  SBATCH_DEBUG: "verbose",
  SBATCH_MEM_PER_NODE: "mem",
  SBATCH_REQ_SWITCH: "switches",
  SBATCH_SEGMENT_SIZE: "segment",
  SBATCH_TIMELIMIT: "time",
  SBATCH_WAIT4SWITCH: "switches",
  SLURM_CLUSTERS: "clusters",
  SLURM_HINT: "hint",
};

export type Environment = Readonly<Record<string, string | undefined>>;

export interface BatchScript {
  /** As the user named it; `sbatch` or `wrap` for a script that has no file. */
  readonly path: string;
  readonly text: string;
  readonly arguments: readonly string[];
  readonly options: Options;
}

/** Reads the `#SBATCH` lines, and then the input variables, which go before them. Throws a SlurmError. */
export function readBatchScript(path: string, saved: string, environment: Environment): BatchScript {
  if (saved.length > SCRIPT_LENGTH_MAX)
    throw new SlurmError(
      `${path} has more than ${SCRIPT_LENGTH_MAX} characters: move part of the script into a separate file, and call that file`,
    );
  const text = saved
    .trimStart()
    .replaceAll(/^#![^\n]*\r/.test(saved.trimStart()) ? /\r{1,2}\n|\r/g : /\r\n/g, "\n");
  if (!/^#!.*\S/.test(text))
    throw new SlurmError(
      `${path} does not look like a batch script: begin it with a line such as #!/bin/bash`,
    );
  const options = new Options("sbatch");
  options.set("job-name", path.slice(path.lastIndexOf("/") + 1));
  let isHeader = true;
  for (const [index, line] of saved.split(/\r{0,2}\n|\r/).entries()) {
    isHeader &&= /^\s*(?:#|$)/.test(line);
    if (!/^\s*#SBATCH/.test(line)) continue;
    const place = `${path}:${index + 1}: `;
    if (isHeader && line.startsWith("#")) readDirective(options, line.slice("#SBATCH".length), place);
    else
      options.warn(
        `${place}as on Slurm, #SBATCH is ignored ${isHeader ? "if indented" : "after the first command"}`,
      );
    if (!isHeader) break;
  }
  options.readVariables(INPUT_VARIABLES, environment);
  return { path, text, arguments: [], options };
}

export const NO_HETEROGENEOUS_JOBS =
  "heterogeneous jobs are not supported: write a job file with components:, and submit it with gpumesh job submit";

const DIRECTIVE_WORDS_MAX = 200;

function readDirective(options: Options, line: string, place: string): void {
  const words = splitDirective(line, place);
  if (words.length > DIRECTIVE_WORDS_MAX)
    throw new SlurmError(`${place}a line can have at most ${DIRECTIVE_WORDS_MAX} words`);
  const [stray] = options.read(words, place);
  if (stray !== undefined) throw new SlurmError(place + whyStray(stray));
}

/** Slurm also follows the directives of PBS and LSF. Throws a SlurmError. */
export function refuseForeignDirectives({ path, text, options }: Omit<BatchScript, "arguments">): void {
  const header = text.slice(0, /^[ \t]*[^#\s]/m.exec(text)?.index);
  const [, directive] = /^(#PBS|#BSUB)[ \t]+-/m.exec(header) ?? [];
  if (directive !== undefined && !options.has("ignore-pbs"))
    throw new SlurmError(
      `${path}: ${directive} lines are not supported: write them as #SBATCH lines, or add the line #SBATCH --ignore-pbs`,
    );
}

function whyStray(word: string): string {
  if (/^(?:hetjob|packjob|:)$/i.test(word)) return NO_HETEROGENEOUS_JOBS;
  if (/^[\u2010-\u2015\u2212]/.test(word)) return `${word} begins with a typographic dash: write --`;
  return `${word} is not an option: write --NAME=VALUE without spaces around =, and quote a value that has spaces`;
}

/** As `get_argument` in Slurm's src/sbatch/opt.c: quotes and backslashes protect, and `#` begins a comment anywhere. */
function splitDirective(line: string, place: string): readonly string[] {
  const words: string[] = [];
  for (const [word] of line.matchAll(/(?:"[^"]*"|'[^']*'|\\.|[^\s"'#])+|["'#]/g)) {
    if (word === "#") {
      // Slurm would take the registry for the image.
      if (/--container-image[= ]+[^\s"'#\\]+#\w/.test(line.slice(0, line.indexOf("#") + 2).slice(-300)))
        throw new SlurmError(
          `${place}the image name contains "#", which begins a comment in an #SBATCH line: write "/" instead`,
        );
      break;
    }
    if (/^["']$/.test(word)) throw new SlurmError(`${place}the quote ${word} is not closed`);
    if (/=[\u2018\u201C\u201E]/.test(word))
      throw new SlurmError(`${place}${word} has a typographic quote: write "`);
    words.push(word.replaceAll(/"([^"]*)"|'([^']*)'|\\(.)/g, "$1$2$3"));
  }
  return words;
}
