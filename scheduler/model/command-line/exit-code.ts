import { supports } from "../format.ts";
import { isUnderMpirun } from "../job/ranks.ts";
import { declaresSaveOnNotice } from "../job/saves-on-notice.ts";
import { usesFramework } from "../job/toolkit.ts";
import type { Attempt, JobSpec, ReportedExit } from "../job/job.ts";

/**
 * A shell dies of SIGTERM and gives 143, whatever its program exits with. A shell with this trap gets signal 30 instead,
 * if its program's code can be believed (`ask_reporting_shells` in shim/group.sh). An interrupted `wait` gives 158.
 */
export const EXIT_CODE_TRAP = "trap 'exit $(($? == 158 ? 143 : $?))' 30; ";

/** Whether the program's own exit code is needed after SIGTERM. It says whether a promised save is complete. */
export function reportsExitCode(spec: JobSpec, attempt: Attempt): boolean {
  return declaresSaveOnNotice(spec) && supports(attempt, "declaredSaves");
}

/** Shell text in front of the program's line. */
export function exitCodeTrap(spec: JobSpec, attempt: Attempt): string {
  return reportsExitCode(spec, attempt) ? EXIT_CODE_TRAP : "";
}

/** The command in the reported exits of mpirun's ranks. */
export const MPI_RANKS = "ranks";

/** Whether a launcher starts the part's ranks. After SIGTERM it may give 1, although each rank has saved and exited with 0. */
export function usesLauncher(spec: JobSpec, partIndex: number): boolean {
  // The head has the driver's own code. A worker gives 1 (`sigterm_handler` in ray/_private/node.py).
  if (usesFramework(spec.toolkit, "ray")) return partIndex > 0;
  return ["torchrun", "accelerate", "deepspeed"].includes(spec.toolkit.kind) || isUnderMpirun(spec);
}

/** For a part that `usesLauncher`: whether this exit may be the launcher's answer to SIGTERM. */
export function isLauncherStop({ command, code }: ReportedExit): boolean {
  return command !== MPI_RANKS && code === 1;
}
