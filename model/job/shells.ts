import type { JobSpec } from "./job.ts";
import { isDetachedShell } from "./preemption.ts";

/** The command of a shell in a terminal ends with this reason. Nothing else marks such a job. */
export const SHELL_UNUSED = "nobody uses its shell any more";

/** Detached, or in a terminal. */
export function isShell({ toolkit }: Pick<JobSpec, "toolkit">): boolean {
  const isAttached = toolkit.kind === "customToolkit" && toolkit.commandLine.includes(SHELL_UNUSED);
  return isAttached || isDetachedShell({ toolkit });
}
