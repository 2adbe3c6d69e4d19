import type { PoolId } from "../ids.ts";
import type { NamedValue } from "../job/job.ts";
import type { Volume } from "../job/volume.ts";
import type { JobSettings, PoolCommand } from "./job-settings.ts";
import type { PoolRules } from "./pool-rules.ts";

/** How the nodes of a pool become ready for jobs, and how they are checked. */
export interface PoolSettings {
  /** The raft index at which they were set. */
  readonly version: number;
  readonly setupTask: SetupTask | null;
  readonly healthChecks: readonly HealthCheck[];
  /** What each node mounts for every job of the pool; absent for nothing. */
  readonly volumes?: readonly Volume[];
  readonly jobSettings?: JobSettings;
  readonly rules?: PoolRules;
}

/** Each node runs it on each boot, before it takes jobs. It may run again at any time. */
export interface SetupTask extends PoolCommand {
  /** The raft index of the command that set this task: nodes run each version. */
  readonly version: number;
  readonly environment: readonly NamedValue[];
  /** Variables whose values are secrets of the mesh; absent for none. */
  readonly secrets?: readonly { readonly name: string; readonly kept: string }[];
}

/** While the check does not exit with code 0 on a node, that node takes no new jobs. */
export interface HealthCheck extends PoolCommand {
  readonly name: string;
  readonly intervalSeconds: number;
}

export type PoolsSettings = Readonly<Partial<Record<PoolId, PoolSettings>>>;
