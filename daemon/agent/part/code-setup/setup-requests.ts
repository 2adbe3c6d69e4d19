// Only setup.sh knows its cache key, and only the daemon can reserve space and mount. The script asks with a link in the
// attempt's folder, whose target is `overlay` or a number of KiB, and goes on once the link is gone. A link appears whole,
// is seen from a container, and outlasts a daemon. With `?` before the number, the script can do without the space: the link
// is then renamed to `*.refused`.
import { lstatSync } from "node:fs";
import { readlink, rename, rm } from "node:fs/promises";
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
  readonly storage: Pick<JobStorage, "withSpace" | "freeBytes">;
  readonly mountOverlay: () => Promise<unknown>;
}

/** Serves a setup until it ends. After a refusal, the setup still waits: stop it. */
export async function serveSetup(setup: RunningSetup, signal: AbortSignal): Promise<Readiness> {
  const { handle, storage } = setup;
  const link = join(handle.dir, REQUEST_LINK_NAME);
  const hasEnded = Promise.allSettled([setup.ended]).then(() => true);

  /** False once the setup has ended. */
  async function awaitRequest(): Promise<boolean> {
    while (lstatSync(link, { throwIfNoEntry: false }) === undefined)
      if (await Promise.race([hasEnded, sleep(LOOK_MS, false)])) return false;
    return true;
  }

  /** Space stays reserved until the next request. */
  async function grant(): Promise<Readiness> {
    await rm(link);
    await awaitRequest();
    return READY;
  }

  while (await awaitRequest()) {
    const [, isOptional, kib] = /^(\??)(\d+)$/.exec(await readlink(link)) ?? [];
    const bytes = Number(kib) * 1024;
    if (kib === undefined) await setup.mountOverlay().then(grant);
    else if (isOptional && bytes > (storage.freeBytes() ?? 0)) await rename(link, `${link}.refused`);
    else {
      const readiness = await storage.withSpace(
        { part: handle.id, what: "its setup's environment", bytes },
        grant,
        signal,
      );
      // Waiting always helps: a setup asks only while another job uses the last environment.
      const reason = `the disk lacks ${formatBytes(bytes)} for the job's setup, which runs when the jobs that use its last result have ended`;
      if (readiness.kind === "refused") return { ...readiness, reason, outage: "storage" };
    }
  }
  return READY;
}
