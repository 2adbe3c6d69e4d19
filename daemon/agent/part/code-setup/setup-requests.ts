// Only setup.sh knows its cache key, and only the daemon can reserve space and mount. The script asks with a link in the
// attempt's folder, whose target is `overlay` or a number of KiB, and goes on once the link is gone. A link appears whole,
// is seen from a container, and outlasts a daemon.
import { lstatSync } from "node:fs";
import { readlink, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { formatBytes } from "../../../../runtime/byte-size.ts";
import { READY, type Readiness } from "../hooks/hook.ts";
import type { JobStorage } from "../job-storage.ts";
import type { PartPlan } from "../part-plan.ts";

export const REQUEST_LINK_NAME = "setup-request";
const LOOK_MS = 100;

interface RunningSetup {
  readonly handle: Pick<PartPlan["handle"], "id" | "dir">;
  readonly ended: Promise<unknown>;
  readonly storage: Pick<JobStorage, "withSpace">;
  readonly mountOverlay: () => Promise<unknown>;
}

/** Serves a setup until it ends. After a refusal, the setup still waits: stop it. */
export function serveSetup(setup: RunningSetup, signal: AbortSignal): Promise<Readiness> {
  const link = join(setup.handle.dir, REQUEST_LINK_NAME);
  const hasEnded = Promise.allSettled([setup.ended]).then(() => true);

  async function serve(): Promise<Readiness> {
    while (lstatSync(link, { throwIfNoEntry: false }) === undefined)
      if (await Promise.race([hasEnded, sleep(LOOK_MS, false)])) return READY;
    const request = await readlink(link);
    if (/^\d+$/.test(request)) return reserve(Number(request) * 1024);
    await setup.mountOverlay();
    return grant();
  }

  async function grant(): Promise<Readiness> {
    await rm(link);
    return serve();
  }

  async function reserve(bytes: number): Promise<Readiness> {
    const wanted = { part: setup.handle.id, what: "its setup's environment", bytes };
    const readiness = await setup.storage.withSpace(wanted, grant, signal);
    if (readiness.kind === "prepared") return readiness;
    // Waiting always helps: a setup asks only while another job uses the last environment.
    const reason = `the disk lacks ${formatBytes(bytes)} for the job's setup, which runs when the jobs that use its last result have ended`;
    return { ...readiness, reason, outage: "storage" };
  }

  return serve();
}
