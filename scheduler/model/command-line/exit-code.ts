import { supports } from "../format.ts";
import { declaresSaveOnNotice } from "../job/saves-on-notice.ts";
import type { Attempt, JobSpec } from "../job/job.ts";

/**
 * A shell dies of SIGTERM and gives 143, whatever its program exits with. A shell with this trap gets signal 30 instead,
 * if its program's code can be believed (`ask_reporting_shells` in shim/group.sh). An interrupted `wait` gives 158.
 */
export const EXIT_CODE_TRAP = "trap 'exit $(($? == 158 ? 143 : $?))' 30; ";

/** Shell text in front of the program's line. The exit code says whether a promised save on SIGTERM is complete. */
export function exitCodeTrap(spec: JobSpec, attempt: Attempt): string {
  return declaresSaveOnNotice(spec) && supports(attempt, "declaredSaves") ? EXIT_CODE_TRAP : "";
}
