import { DEFAULT_POOL } from "../../model/ids.ts";
import type { JobSpec } from "../../model/job/job.ts";

/** What simulated jobs have in common: nothing of them runs, so only their size and time matter. */
export const PLACEHOLDER_JOB = {
  priority: "normal",
  pool: DEFAULT_POOL,
  toolkit: { kind: "customToolkit", commandLine: "" },
  environment: [],
  inputDirectories: [],
  outputDirectories: [],
  stdOutErrPathPrefix: null,
  workingDirectory: null,
  maxRetries: 0,
  retryOn: { kind: "any" },
  onNodeLost: "restart",
} as const satisfies Partial<JobSpec>;
