import { setTimeout as sleep } from "node:timers/promises";
import { bootClockMs } from "../boot-clock.ts";
import { cgroupIsEmpty, cgroupMembers, killCgroup } from "./cgroup.ts";
import type { CommandGroup } from "./command-group.ts";
import type { LeftProcess, PartEnd } from "../executor.ts";
import { findTaggedProcesses } from "./tagged-processes.ts";
import { commandLine, killAll, sendSignal } from "./processes.ts";

/** How long KILL may take to work (K of the lease rule). A process that is left after that is stuck in the kernel. */
export const KILL_MS_MAX = 2_000;

const LOOK_INTERVAL_MS = 20;
const LOOK_INTERVAL_MS_MAX = 500;
/** The pause after a look is this many times as long as the look, because saving work may take half a minute. */
const REST_FACTOR = 10;

/** All that identifies the processes of a part. */
export interface PartProcesses {
  /** The part's cgroup, which holds those of its commands; null without cgroups. */
  readonly cgroup: string | null;
  readonly groups: readonly CommandGroup[];
  /** `GPUMESH_ATTEMPT_TOKEN=...` */
  readonly tokenEntry: string;
  /** No process of the part is older; as `ProcessStat.startTime`. */
  readonly since: number;
}

/** Sends TERM to those processes of a part that no guard signals. */
export async function askUnguarded(part: PartProcesses): Promise<void> {
  // In this order, because a trap may start the program that saves during the search.
  const tagged = await taggedPids(part);
  const inGroups = new Set(groupPids(part));
  for (const pid of tagged) if (!inGroups.has(pid)) sendSignal(pid, "SIGTERM");
}

/**
 * Waits until no process of a part is left. At the instant that `killAtMs` gives, which may become earlier meanwhile,
 * all get KILL. That is repeated until none is seen, or until `killMs` have passed since the first KILL.
 */
export async function endProcesses(
  part: PartProcesses,
  killAtMs: () => number,
  killMs = KILL_MS_MAX,
): Promise<PartEnd> {
  let killedAtMs = Infinity;
  for (;;) {
    // A look can take seconds on a busy machine. What it saw first may have ended since.
    const lookedAtMs = bootClockMs();
    if (await isPartGone(part)) return { kind: "gone" };
    if (lookedAtMs >= killedAtMs + killMs) return { kind: "left", processes: await leftProcesses(part) };
    const tookMs = bootClockMs() - lookedAtMs;
    const leftMs = killAtMs() - bootClockMs();
    if (leftMs <= 0) {
      await killPart(part);
      killedAtMs = Math.min(killedAtMs, bootClockMs());
    }
    const restMs = Math.min(REST_FACTOR * tookMs, leftMs, LOOK_INTERVAL_MS_MAX);
    await sleep(Math.max(LOOK_INTERVAL_MS, restMs));
  }
}

/** Asks the groups first. That is cheap, while a search by token visits every process. */
export async function isPartGone(part: PartProcesses): Promise<boolean> {
  const grouped =
    part.cgroup !== null ? !cgroupIsEmpty(part.cgroup) : part.groups.some((group) => !group.isEmpty());
  return !grouped && (await taggedPids(part)).length === 0;
}

async function killPart(part: PartProcesses): Promise<void> {
  if (part.cgroup !== null) await killCgroup(part.cgroup);
  await Promise.all(part.groups.map((group) => group.kill()));
  await killAll(() => taggedPids(part));
}

async function leftProcesses(part: PartProcesses): Promise<readonly LeftProcess[]> {
  const pids = new Set([...groupPids(part), ...(await taggedPids(part))]);
  return [...pids].map((pid) => ({ pid, command: commandLine(pid) }));
}

function taggedPids({ tokenEntry, since }: PartProcesses): Promise<readonly number[]> {
  return findTaggedProcesses(tokenEntry, since);
}

function groupPids(part: PartProcesses): readonly number[] {
  return part.cgroup !== null ? cgroupMembers(part.cgroup) : part.groups.flatMap((group) => group.members());
}
