import { setTimeout as sleep } from "node:timers/promises";
import { findFailureReason } from "../../runtime/failure-reason.ts";
import { runCommand } from "../../runtime/run-command.ts";
import {
  planInstall,
  readSystem,
  type InstallPlan,
  type SystemPackage,
} from "../../runtime/system-packages.ts";
import { adminPath } from "../executor/processes/system-programs.ts";

const CALL_MS_MAX = 240_000;
/** For all packages together. A pool gives its machine 15 minutes to boot and join. */
export const LOCK_WAIT_MS_MAX = 480_000;
const LOCK_RETRY_MS = 2_000;

const APT_OPTIONS = ["-qy", "-o", "Acquire::Retries=0", "-o", "Acquire::http::Timeout=10"];
/** Removing a package that conflicts, such as fuse 2, is left to the operator. */
const APT_INSTALL = ["install", "--no-install-recommends", "--no-remove", "--no-upgrade"];
/** Without this option, apt 2.6 succeeds when it reaches no server. */
const APT_UPDATE = ["update", "-o", "APT::Update::Error-Mode=any"];

export interface PackageOptions {
  /** Whether repositories such as EPEL may be added. */
  readonly addsRepositories: boolean;
  readonly say: (line: string) => void;
}

/** This machine's apt or dnf. Each method resolves with the reason for its failure, or with null. */
export class PackageManager {
  readonly #options: PackageOptions;
  readonly #lockDeadlineMs = performance.now() + LOCK_WAIT_MS_MAX;

  constructor(options: PackageOptions) {
    this.#options = options;
  }

  async install(packages: readonly SystemPackage[]): Promise<string | null> {
    const system = readSystem();
    if (system.manager === "apt-get") return this.#installWithApt(planInstall(packages, system));
    if (system.manager !== "dnf") return "there is neither apt-get nor dnf";
    // dnf has sftp-server only with the whole ssh server, which is the operator's to install or upgrade.
    const wanted = packages.filter((name) => name !== "openssh-sftp-server");
    return this.#installWithDnf(planInstall(wanted, system));
  }

  /** A new machine may have no package lists. One broken source fails their update, and may not matter. */
  async #installWithApt({ names }: InstallPlan): Promise<string | null> {
    const words = [...APT_INSTALL, ...names];
    const firstFailure = await this.#runApt(words);
    if (firstFailure === null) return null;
    const updateFailure = await this.#runApt(APT_UPDATE);
    const failure = await this.#runApt(words);
    if (failure === null || updateFailure === null) return failure;
    return `${failure}; apt-get update: ${updateFailure}`;
  }

  /** A new machine may be installing its updates. apt's own `DPkg::Lock::Timeout` does not cover the lock of the lists. */
  async #runApt(words: readonly string[]): Promise<string | null> {
    for (let tries = 1; ; tries += 1) {
      const failure = await run("apt-get", [...APT_OPTIONS, ...words]);
      const isLocked = failure?.includes("Could not get lock") === true;
      if (!isLocked || performance.now() > this.#lockDeadlineMs) return failure;
      if (tries === 1)
        this.#options.say(`Waiting up to ${LOCK_WAIT_MS_MAX / 60_000} min for apt (${failure})`);
      await sleep(LOCK_RETRY_MS);
    }
  }

  /** The machine's own repositories come first. dnf waits for its locks by itself. */
  async #installWithDnf({ names, releasePackages, repositoryOptions }: InstallPlan): Promise<string | null> {
    const { addsRepositories, say } = this.#options;
    const failure = await run("dnf", ["-qy", "install", ...names]);
    if (failure === null || !addsRepositories) return failure;
    for (const name of releasePackages) {
      say(`Adding a repository: ${name}.`);
      const releaseFailure = await run("dnf", ["-qy", "install", name]);
      if (releaseFailure !== null) return releaseFailure;
    }
    return run("dnf", ["-qy", "install", ...repositoryOptions, ...names]);
  }
}

async function run(program: string, words: readonly string[]): Promise<string | null> {
  const env = {
    ...process.env,
    PATH: adminPath,
    LC_ALL: "C",
    DEBIAN_FRONTEND: "noninteractive",
    NEEDRESTART_SUSPEND: "1",
  };
  const end = await runCommand(program, words, { timeoutMs: CALL_MS_MAX, env });
  if (end.kind === "absent") return `there is no ${program}`;
  if (end.kind === "failed") return `${program}: ${end.reason}`;
  if (end.exitCode === 0) return null;
  return findFailureReason(`${end.stdout}\n${end.stderr}`) ?? `${program} exited with ${end.exitCode}`;
}
