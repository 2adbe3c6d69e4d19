import { hasSteps, nodesOf, parseShell } from "../command-line/shell-syntax.ts";
import { describeCommand, OPTIONAL_DIRECTORY } from "./describe-command.ts";
import type { JobSpec } from "./job.ts";
import { isDetachedShell } from "./preemption.ts";

/** Whether `failFast` makes a difference: the command or the preparation has several steps, or the setup has a pipe. */
export function mayHideFailure({
  toolkit,
  setup = "",
  preparation = "",
}: Pick<JobSpec, "toolkit" | "setup" | "preparation">): boolean {
  if (isDetachedShell({ toolkit })) return false;
  const others = toolkit.kind === "tensorFlow" ? [toolkit.workerArguments, toolkit.serverArguments] : [];
  return (
    [describeCommand(toolkit).replace(OPTIONAL_DIRECTORY, ""), preparation, ...others].some(hasSteps) ||
    nodesOf(parseShell(setup)).some(({ type }) => type === "Pipeline")
  );
}
