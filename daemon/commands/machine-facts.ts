import { existsSync, readFileSync } from "node:fs";
import { release } from "node:os";
import { dirname } from "node:path";
import { findCgroup1, findCgroup2 } from "../executor/processes/cgroup.ts";
import { askNvidiaSmi, gpuModelOf } from "../hardware/gpu-model.ts";
import { hasNvidiaGpu, readDisk } from "../hardware/machine-health.ts";
import { runCommand } from "../../runtime/run-command.ts";
import type { MachineFacts } from "../setup/service/machine-check.ts";

const DRIVER_MS_MAX = 30_000;
const SETTING_MS_MAX = 5_000;
const DOCKER_SOCKET = "/var/run/docker.sock";

/** Reads the facts that `problemsOf` checks. */
export async function readMachineFacts(dataDir: string): Promise<MachineFacts> {
  const mounts = readFileSync("/proc/mounts", "utf8");
  const hasGpu = await hasNvidiaGpu();
  return {
    kernel: release(),
    data: { path: dataDir, freeMiB: Math.floor((await readDisk(existingPart(dataDir)))?.freeMiB ?? 0) },
    nowMs: Date.now(),
    isClockKept: await isClockKept(),
    controlGroups:
      findCgroup2(mounts) === undefined
        ? findCgroup1("pids", mounts) === undefined
          ? "none"
          : "version 1"
        : "version 2",
    hasNvidiaGpu: hasGpu,
    driverProblems: hasGpu ? await driverProblems() : [],
    hasContainerEngine: process.env["DOCKER_HOST"] !== undefined || existsSync(DOCKER_SOCKET),
    hasUnattendedUpgrades: await hasUnattendedUpgrades(),
  };
}

async function driverProblems(): Promise<readonly string[]> {
  const { gpus, problems } = gpuModelOf(await askNvidiaSmi({ timeoutMs: DRIVER_MS_MAX }));
  const sick = gpus.flatMap(({ index, health }) => health.reasons.map((reason) => `GPU ${index}: ${reason}`));
  return gpus.length === 0 && problems.length === 0 ? ["nvidia-smi shows none"] : [...problems, ...sick];
}

/** Null without systemd, where nobody knows. */
async function isClockKept(): Promise<boolean | null> {
  const words = ["show", "-p", "NTP", "-p", "NTPSynchronized"];
  const end = await runCommand("timedatectl", words, { timeoutMs: SETTING_MS_MAX });
  return end.kind === "exited" && end.exitCode === 0 ? /=yes$/m.test(end.stdout) : null;
}

/** As /usr/lib/apt/apt.systemd.daily decides it (apt 2.6). */
async function hasUnattendedUpgrades(): Promise<boolean> {
  if (!existsSync("/usr/bin/unattended-upgrade")) return false;
  const words = ["shell", "ON", "APT::Periodic::Enable", "DAYS", "APT::Periodic::Unattended-Upgrade"];
  const end = await runCommand("apt-config", words, { timeoutMs: SETTING_MS_MAX });
  return end.kind === "exited" && /^DAYS=/m.test(end.stdout) && !end.stdout.includes("='0'");
}

/** The folder itself, or the nearest one above it that exists. */
function existingPart(folder: string): string {
  return existsSync(folder) || folder === dirname(folder) ? folder : existingPart(dirname(folder));
}
