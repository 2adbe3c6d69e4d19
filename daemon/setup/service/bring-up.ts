import { existsSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage } from "../../../runtime/errors.ts";
import type { DataFolder } from "../data-folder.ts";
import { SetupError } from "../data-folder.ts";
import { daemonOf } from "../lock.ts";
import { stopDaemon } from "../stop-daemon.ts";
import type { Installation } from "./installation.ts";
import type { Service } from "./service.ts";

/** On a busy machine, loading the program alone takes half a minute. */
const SERVE_MS_MAX = 120_000;
const STOP_MS_MAX = 60_000;
const LOOK_INTERVAL_MS = 20;

export interface BringUpOptions {
  readonly installation: Installation;
  readonly service: Service;
  readonly folder: DataFolder;
  /** The version to run. */
  readonly version: string;
}

export type BroughtUp = "ran already" | "started" | "upgraded" | "left stopped";

/**
 * Has the service run this version of the daemon, and resolves once it serves. It takes over a daemon that was started by
 * hand. The machine's jobs go on. If the daemon does not come up, the version before runs again; a first
 * installation is taken back. Each call repairs the service's files and the links.
 */
export async function bringUp(options: BringUpOptions): Promise<BroughtUp> {
  const { installation, service, folder, version } = options;
  const before = installation.version();
  const state = await service.state();
  const isWell = state.kind === "running" && (state.restarts === 0 || isServing(folder));
  if (before === version && isWell) {
    await service.install();
    await installation.use(version);
    await untilServing(options);
    return "ran already";
  }
  try {
    await switchTo(version, options);
  } catch (error) {
    if (before === null || before === version) {
      if (installation.readNode() !== null) throw error;
      await service.stop();
      await service.remove();
      installation.forget();
      throw error;
    }
    await switchTo(before, options);
    const why = errorMessage(error);
    throw new SetupError(`${version} did not start, so the node was rolled back to ${before}: ${why}`);
  }
  installation.removeOtherVersions();
  return before === null || before === version ? "started" : "upgraded";
}

/** Whether no daemon runs, and the service does not try to start one. */
export async function isStopped({ service, folder }: BringUpOptions): Promise<boolean> {
  return daemonOf(folder) === null && (await service.state()).kind !== "running";
}

/** Puts this version in use on a node that `isStopped`, and starts nothing. */
export async function putInUse({ installation, service, version }: BringUpOptions): Promise<BroughtUp> {
  await service.install();
  await installation.use(version);
  installation.removeOtherVersions();
  return "left stopped";
}

async function switchTo(version: string, options: BringUpOptions): Promise<void> {
  const { installation, service, folder } = options;
  await service.install();
  const state = await service.state();
  if (state.kind !== "running") await stopDaemon(folder, STOP_MS_MAX);
  await installation.use(version);
  rmSync(folder.readyFile, { force: true });
  // One step, so that a caller who disappears meanwhile leaves no machine without a daemon.
  await service.restart();
  await untilServing(options);
}

function isServing(folder: DataFolder): boolean {
  return daemonOf(folder) !== null && existsSync(folder.readyFile);
}

async function untilServing({ service, folder }: BringUpOptions): Promise<void> {
  for (let waited = 0; waited < SERVE_MS_MAX; waited += LOOK_INTERVAL_MS) {
    if (isServing(folder)) return;
    const state = await service.state();
    // The first failure counts, because jobs pause after 6 s without a daemon.
    if (state.kind !== "running" || state.restarts > 0)
      throw new SetupError(`the daemon did not start. The end of its log:\n${await service.endOfLog()}`);
    await sleep(LOOK_INTERVAL_MS);
  }
  throw new SetupError(
    `the daemon is not ready after ${SERVE_MS_MAX / 1_000} s. Its log: ${service.logCommand}`,
  );
}
