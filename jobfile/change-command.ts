import { findLauncher } from "../model/command-line/find-launcher.ts";
import type { JobSpec } from "../model/job/job.ts";
import type { Toolkit } from "../model/job/toolkit.ts";
import { launchWith } from "./command/launch-of.ts";
import type { Entries } from "./merge-patch.ts";

/**
 * The properties of a job file that start a new command line in place of this toolkit's. A launcher belongs to the line,
 * whereas `--mpi`, `--every-node` and `--launcher` belong to the job. Null for a toolkit that takes no command line.
 */
export function startInstead(old: Toolkit, commandLine: string): Entries | null {
  const asTyped = { command: commandLine };
  const hasFramework = old.kind === "everyNode" && old.framework !== undefined;
  if (hasLauncher(commandLine) && !hasFramework) return asTyped;
  switch (old.kind) {
    case "customToolkit":
    case "torchrun":
    case "deepspeed":
    case "accelerate":
      return asTyped;
    case "customMpi":
      return { customMpiSettings: { commandLine, processCount: old.processCount } };
    case "everyNode": {
      if (hasLauncher(old.commandLine) && !hasFramework) return asTyped;
      const processesPerNode = old.processesPerNode ?? undefined;
      return { launch: { everyNode: { commandLine, framework: old.framework, processesPerNode } } };
    }
    case "horovod": {
      const launch = launchWith("horovod", commandLine, {}, old.processCount);
      return "block" in launch ? launch.block : null;
    }
    default:
      return null;
  }
}

/**
 * Says how `startInstead` has decided where the stored job leaves a doubt: `horovodrun` is stored like `--launcher horovod` or
 * `--mpi`, and `torchrun` is the same with and without `--every-node`.
 */
export function warnOfStart(
  old: Toolkit,
  { toolkit, nodeCount }: JobSpec,
  commandLine: string,
): string | undefined {
  if (hasLauncher(commandLine)) return undefined;
  if ("processCount" in toolkit && toolkit.processCount > 1)
    return `the new command also runs as ${toolkit.processCount} ranks; to run it once, add --set launcher=null`;
  if (old.kind === "everyNode" && toolkit.kind === "customToolkit" && nodeCount > 1)
    return "the new command runs only on the job's first node; to run it on each node, give it as --set launch.everyNode.commandLine=COMMAND";
  return undefined;
}

/** `deepspeedCall` has replaced the launcher of a stored line by its module. */
function hasLauncher(line: string): boolean {
  return findLauncher(line.trim()).name !== "" || line.includes(" -m deepspeed.launcher.launch ");
}
