import type { Logger } from "../../runtime/logger.ts";
import type { Agent } from "../agent/agent.ts";
import { fetchSettledJobs } from "./settled-jobs.ts";
import { Retention } from "./retention.ts";
import { retentionPolicyOf } from "./retention-policy.ts";
import type { DataFolder } from "../setup/data-folder.ts";
import { type DaemonConfig } from "../setup/data-folder.ts";

type Asking = Parameters<typeof fetchSettledJobs>[0] & { readonly log: Logger };

/** Keeps the disk free of what ended jobs have left, until the signal aborts. */
export function openRetention(
  { path: folder, scratch }: DataFolder,
  config: DaemonConfig,
  agent: Agent,
  asking: Asking,
  signal: AbortSignal,
): Retention {
  const { log } = asking;
  const rules = retentionPolicyOf(config);
  const retention = new Retention({
    folder,
    scratch,
    agent,
    rules,
    askLeader: (jobs) => fetchSettledJobs(asking, jobs),
    log,
  });
  retention.tidyUntil(signal);
  return retention;
}
