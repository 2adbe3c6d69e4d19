/* Reads the values of the options in option-table.ts. Each function throws a usage error that names its option. */
import { NODE_RANGE_ALLOWED, parseNodeRange } from "../../../jobfile/command/node-range.ts";
import { DEPENDENCY_PATTERN, fullDependency } from "../../../jobfile/dependency.ts";
import { parsePorts, PORTS_ALLOWED } from "../../../model/job/exposed-ports.ts";
import type { Priority } from "../../../model/job/job.ts";
import { namesOne, parseJobWord } from "../../../model/job/selection/job-word.ts";
import { beginTimeAllowed, parseBeginTime } from "../../../model/text/begin-time.ts";
import { formatInstant } from "../../../model/text/instant.ts";
import { parsePriority, PRIORITY_ALLOWED } from "../../../model/text/priority.ts";
import { SlurmError } from "../../../slurm/model/getopt.ts";
import { expandNodeList } from "../../../slurm/model/hostlist.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { parseSpan } from "../../output/times.ts";
import { wholeNumber } from "../whole-number.ts";
import { another } from "./common-options.ts";

export function parsePriorityOption(text: string): Priority {
  const priority = parsePriority(text);
  if (priority !== null) return priority;
  throw new CliError(`--priority ${JSON.stringify(text)}: give ${PRIORITY_ALLOWED}`, EXIT.usage);
}

export function parseBegin(text: string): string {
  const at = parseBeginTime(text, Date.now());
  if (at !== null) return formatInstant(at);
  throw new CliError(`--begin ${JSON.stringify(text)}: give ${beginTimeAllowed(text)}`, EXIT.usage);
}

/** Any part of a wrong word may be the value, so the message repeats none. */
export function addSecret(word: string, earlier?: readonly string[]): readonly string[] {
  if (/^[A-Za-z_]\w*$/.test(word)) return another(word, earlier);
  throw new CliError(
    "--secret takes only a variable's name, and no value: export NAME=VALUE, then give --secret NAME",
    EXIT.usage,
  );
}

export function addNodes(list: string, earlier: readonly string[] = []): readonly string[] {
  try {
    return [...earlier, ...expandNodeList(list)];
  } catch (error) {
    throw error instanceof SlurmError ? new CliError(error.message, EXIT.usage) : error;
  }
}

export function readPorts(text: string): readonly number[] {
  const ports = parsePorts(text);
  if (ports !== null) return ports;
  throw new CliError(`--expose ${JSON.stringify(text)}: give ${PORTS_ALLOWED}`, EXIT.usage);
}

/** The rules of the job file decide which numbers are allowed. */
export function readNumber(text: string, flag: string): number {
  if (/^\d{1,9}(?:\.\d{1,3})?$/.test(text)) return Number(text);
  throw new CliError(`${flag} ${JSON.stringify(text)}: give a number`, EXIT.usage);
}

export function readWholeNumber(text: string, flag: string): number | undefined {
  return wholeNumber(flag, text);
}

/** A number, or the text of a range. */
export function readNodes(text: string): number | string {
  const range = parseNodeRange(text);
  if (range === null)
    throw new CliError(`--nodes ${JSON.stringify(text)}: give ${NODE_RANGE_ALLOWED}`, EXIT.usage);
  const { nodeCount: most, minNodeCount: fewest } = range;
  if (fewest === undefined) return most;
  if (fewest <= most) return text;
  throw new CliError(`--nodes ${text}: give the fewest first, ${most}:${fewest}`, EXIT.usage);
}

/** `2h` in the form of a job file. Other text, such as `2:00:00`, stays as it is, and the rules of the job file decide. */
export function readDuration(text: string): string {
  const spanMs = parseSpan(text);
  return spanMs === null ? text : `PT${spanMs / 1_000}S`;
}

/** A word of `--after`, with its rule. One that is no dependency stays as it was typed, for the fault that quotes it. */
export function readDependency(word: string): string {
  if (DEPENDENCY_PATTERN.test(word)) return fullDependency(word);
  const jobs = parseJobWord(word.slice(word.indexOf(":") + 1));
  if (jobs.kind === "fault" || namesOne(jobs)) return word;
  throw new CliError(
    `--after ${word} names several jobs, but the option takes one: repeat --after for each, as in --after 12 --after 13. To list jobs: gpumesh ps`,
    EXIT.usage,
  );
}
