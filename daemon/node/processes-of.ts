import type { ProcessExecutorOptions } from "../executor/process-executor.ts";
import type { DaemonConfig, DataFolder } from "../setup/data-folder.ts";

/**
 * Where a daemon's executor finds the processes of this node, including those that an earlier run of the daemon
 * started.
 */
export function processesOf(
  folder: DataFolder,
  { meshId, name }: DaemonConfig,
): Required<Pick<ProcessExecutorOptions, "stateDir" | "cgroupBaseName">> {
  return { stateDir: folder.executor, cgroupBaseName: `gpumesh-${meshId}-${name}` };
}
