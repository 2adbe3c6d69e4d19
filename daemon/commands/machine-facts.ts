import { existsSync, readFileSync } from "node:fs";
import { release } from "node:os";
import { dirname, resolve } from "node:path";
import { defined } from "../../model/defined.ts";
import { hasContainerEngine, hasContainerToolkit } from "../executor/containers/toolkit.ts";
import { findCgroup1, findCgroup2 } from "../executor/processes/cgroup.ts";
import { askNvidiaSmi, gpuModelOf } from "../hardware/gpu-model.ts";
import { hasNvidiaGpu, readDisk } from "../hardware/machine-health.ts";
import { runCommand } from "../../runtime/run-command.ts";
import type { MachineFacts } from "../setup/service/machine-check.ts";
import { readSystem } from "../../runtime/system-packages.ts";

const DRIVER_MS_MAX = 30_000;
const SETTING_MS_MAX = 5_000;
const LARGER_FACTOR = 3;

/** Reads the facts that `problemsOf` checks. */
export async function readMachineFacts(dataDir: string, scratch = dataDir): Promise<MachineFacts> {
  const mounts = readFileSync("/proc/mounts", "utf8");
  const hasGpu = await hasNvidiaGpu();
  return {
    system: readSystem(),
    kernel: release(),
    data: { path: dataDir, freeMiB: Math.floor((await readDisk(existingPart(dataDir)))?.freeMiB ?? 0) },
    ...defined({ largerDisk: await findLargerDisk(mounts, existingPart(scratch)) }),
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
    hasContainerEngine: hasContainerEngine(),
    hasContainerToolkit: hasContainerToolkit(),
    hasUnattendedUpgrades: await hasUnattendedUpgrades(),
    firewall: await findFirewall(),
  };
}

/** Only local disks are asked, because others may hang. */
async function findLargerDisk(mounts: string, scratch: string): Promise<MachineFacts["largerDisk"]> {
  const paths = [...mounts.matchAll(/^\S+ ([^\s\\]+) (?:ext4|xfs|btrfs|zfs) rw/gm)].map(
    ([, path = ""]) => path,
  );
  const [own, ...disks] = await Promise.all([scratch, ...paths].map((path) => readDisk(`${path}/`)));
  const [largest] = disks.filter((disk) => disk !== null).toSorted((a, b) => b.freeMiB - a.freeMiB);
  if (!own || !largest || largest.freeMiB < LARGER_FACTOR * own.freeMiB) return undefined;
  return { path: resolve(largest.path), freeMiB: largest.freeMiB, ownFreeMiB: own.freeMiB };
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

/** Any user may ask in these ways. `ufw enable` writes that line (ufw 0.36, frontend.py); its unit is active either way. */
async function findFirewall(): Promise<MachineFacts["firewall"]> {
  const succeeds = async (program: string, ...words: readonly string[]): Promise<boolean> => {
    const end = await runCommand(program, words, { timeoutMs: SETTING_MS_MAX });
    return end.kind === "exited" && end.exitCode === 0;
  };
  if (await succeeds("systemctl", "is-active", "firewalld")) return "firewalld";
  return (await succeeds("grep", "^ENABLED=yes", "/etc/ufw/ufw.conf")) ? "ufw" : null;
}

/** The folder itself, or the nearest one above it that exists. */
function existingPart(folder: string): string {
  return existsSync(folder) || folder === dirname(folder) ? folder : existingPart(dirname(folder));
}
