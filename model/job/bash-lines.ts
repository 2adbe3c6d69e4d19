import { hasBashSyntax, needsPosixShell } from "../command-line/bash-syntax.ts";
import { callsAny } from "../command-line/shell-syntax.ts";
import { describeCommand } from "./describe-command.ts";
import type { JobSpec } from "./job.ts";
import { BATCH_COMMAND } from "./no-requeue.ts";

/** The properties that choose the shell for a line of a job. */
export type ShellChoice = Pick<JobSpec, "detectBash" | "commandShell"> &
  Partial<Pick<JobSpec, "environment">>;

/** Whether bash runs this line of the job, where there is one. Lines written for Batch AI may begin with `source`. */
export function runsInBash({ detectBash }: Pick<JobSpec, "detectBash">, line: string): boolean {
  return detectBash ? hasBashSyntax(line) : callsAny(line, ["source"]);
}

/** Whether bash runs a line in place of /bin/sh, with the `echo` and the braces of /bin/sh. A batch script names its own shell. */
export function prefersBash({ commandShell, environment = [] }: ShellChoice, line: string): boolean {
  const names = environment.map(({ name }) => name);
  return commandShell === "bash" && !BATCH_COMMAND.test(line) && !needsPosixShell(line, names);
}

/** Whether `detectBash` makes a difference to a line of the job. */
export function hasBashLine(spec: Pick<JobSpec, "toolkit" | "setup" | "preparation">): boolean {
  const { toolkit, setup = "", preparation = "" } = spec;
  const others = toolkit.kind === "tensorFlow" ? [toolkit.workerArguments, toolkit.serverArguments] : [];
  return [describeCommand(toolkit), ...others, setup, preparation].some(
    (line) => hasBashSyntax(line) && !runsInBash({}, line),
  );
}
