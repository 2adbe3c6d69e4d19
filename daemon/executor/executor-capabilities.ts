import type { CgroupSupport } from "./processes/cgroup.ts";

/** How well this machine can end and fence what it runs. */
export interface ExecutorCapabilities {
  /** Without cgroups a process that leaves its session is found by its token only. */
  readonly cgroup: CgroupSupport;
  /** The kernel kills a command whose shim dies; otherwise its guard or the watcher does, up to a second later. */
  readonly parentDeathSignal: boolean;
  readonly deadlineOnTmpfs: boolean;
  /** The resources that can be limited for a part. Without `pids` there is one limit for all processes of a user who is not root. */
  readonly limits: readonly string[];
}
