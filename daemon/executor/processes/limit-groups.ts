/**
 * Where the limits of a part are set: in control groups of version 2 if they have the controller, else of version 1. On
 * a machine with both versions, the groups of version 2 that name a command's processes may have no controller.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import { join } from "node:path";
import { readIfThere } from "../../../runtime/read-if-there.ts";
import { findCgroup1, removeCgroup, shimsCgroup, type CgroupSupport } from "./cgroup.ts";
import { ExecutorError, type PartLimits } from "../executor.ts";

const CONTROLLERS = ["pids", "memory", "cpu"] as const;
type Controller = (typeof CONTROLLERS)[number];

interface ControllerGroups {
  readonly version: 1 | 2;
  /** The folder in which each part has its group. */
  readonly base: string;
}

/** What the shims of a part need to know of its limits. */
export interface LimitsOfPart {
  /** Groups of version 1 that each command must join by itself. */
  readonly join: readonly string[];
  /** How to see, after a command has failed, that a limit was reached. */
  readonly signs: readonly LimitSign[];
}

export interface LimitSign {
  readonly file: string;
  /** The line of that file whose number is then above 0. */
  readonly key: string;
  readonly reason: string;
}

export class LimitGroups {
  readonly #groups: ReadonlyMap<Controller, ControllerGroups>;

  private constructor(groups: ReadonlyMap<Controller, ControllerGroups>) {
    this.#groups = groups;
  }

  /** Makes the folders in which parts get their groups. Without the permission for that, less is limited. */
  static open(baseName: string, cgroups: CgroupSupport): LimitGroups {
    const found = new Map<Controller, ControllerGroups>();
    if (cgroups.kind === "none") return new LimitGroups(found);
    const mounts = readFileSync("/proc/mounts", "utf8");
    for (const controller of CONTROLLERS) {
      const groups =
        cgroups.kind === "cgroup2" && enable(controller, cgroups.base)
          ? ({ version: 2, base: cgroups.base } as const)
          : openVersion1(controller, baseName, mounts);
      if (groups !== undefined) found.set(controller, groups);
    }
    return new LimitGroups(found);
  }

  /** What this machine can limit. */
  get controllers(): readonly Controller[] {
    return [...this.#groups.keys()];
  }

  /** @throws ExecutorError `no-such-limit` for a limit that is requested and cannot be kept here. */
  set(partId: string, limits: PartLimits): void {
    const asked = { pids: limits.pids, memory: limits.memoryMiB, cpu: limits.cpus };
    const missing = CONTROLLERS.find((name) => asked[name] !== undefined && !this.#groups.has(name));
    if (missing !== undefined && !limits.bestEffort) {
      const why = `this machine has no ${missing} cgroup controller, or the daemon may not use it`;
      throw new ExecutorError("no-such-limit", `the limit cannot be enforced: ${why}`);
    }
    for (const [controller, { version, base }] of this.#groups) {
      const group = groupOf(base, partId);
      mkdirSync(group, { recursive: true });
      for (const [file, value] of settings(controller, version, limits))
        writeFileSync(join(group, file), value);
    }
  }

  of(partId: string, limits: PartLimits): LimitsOfPart {
    const join: string[] = [];
    const signs: LimitSign[] = [];
    for (const [controller, groups] of this.#groups) {
      const group = groupOf(groups.base, partId);
      if (groups.version === 1) join.push(group);
      signs.push(...signsOf(controller, groups.version, group, limits));
    }
    return { join, signs };
  }

  /** The reasons of the signs that show now. */
  reached(partId: string, limits: PartLimits): readonly string[] {
    const shows = ({ file, key }: LimitSign): boolean =>
      new RegExp(`^${key} [1-9]`, "m").test(readIfThere(file) ?? "");
    const { signs } = this.of(partId, limits);
    return signs.filter(shows).map(({ reason }) => reason);
  }

  /** Removes the groups of a part that has no process left. Groups of version 2 go with the part's own. */
  async remove(partId: string): Promise<void> {
    for (const { version, base } of this.#groups.values())
      if (version === 1) await removeCgroup(groupOf(base, partId));
  }
}

/**
 * Processes and threads that one part may have by default: a quarter of what the machine can have, and no more than the
 * kernel itself plans with. That is 1,024 for each CPU, and at least 32,768.
 */
export function defaultPidsMax(): number {
  const limits = ["pid_max", "threads-max"].map((name) =>
    Number(readFileSync(`/proc/sys/kernel/${name}`, "utf8")),
  );
  return Math.min(Math.floor(Math.min(...limits) / 4), Math.max(32_768, 1_024 * availableParallelism()));
}

function groupOf(base: string, partId: string): string {
  return join(base, `part-${partId}`);
}

/** Whether groups below `base` have this controller. */
function enable(controller: Controller, base: string): boolean {
  try {
    for (const folder of [join(base, ".."), base])
      if (mayEnableControllers(folder))
        writeFileSync(join(folder, "cgroup.subtree_control"), `+${controller}`);
  } catch {
    // The root group may have the controller enabled and refuse this, or be of version 1. The file below decides.
  }
  const file = { pids: "pids.max", memory: "memory.max", cpu: "cpu.max" }[controller];
  return existsSync(join(shimsCgroup(base), file));
}

/**
 * Only the root group, which has no cgroup.type, may have both processes and controllers for its children. In any other,
 * `+pids` succeeds and makes it a thread root, below which no process can enter a group (the kernel's cgroup-v2.rst).
 * The daemon must not leave its service's group by itself either: systemd could not start it there again while jobs run.
 */
function mayEnableControllers(group: string): boolean {
  return !existsSync(join(group, "cgroup.type")) || readFileSync(join(group, "cgroup.procs"), "utf8") === "";
}

function openVersion1(
  controller: Controller,
  baseName: string,
  mounts: string,
): ControllerGroups | undefined {
  const mount = findCgroup1(controller, mounts);
  if (mount === undefined) return undefined;
  const base = join(mount, baseName);
  try {
    mkdirSync(base, { recursive: true });
    // All jobs together get the share of one process for each CPU, not of a single process.
    if (controller === "cpu") writeFileSync(join(base, "cpu.shares"), String(1_024 * availableParallelism()));
  } catch {
    return undefined;
  }
  return { version: 1, base };
}

const CPU_PERIOD_US = 100_000;

function settings(
  controller: Controller,
  version: 1 | 2,
  { pids = defaultPidsMax(), memoryMiB, cpus }: PartLimits,
): readonly (readonly [file: string, value: string])[] {
  const bytes = String(memoryMiB === undefined ? -1 : memoryMiB * 1_048_576);
  const quota = String(cpus === undefined ? -1 : Math.ceil(cpus * CPU_PERIOD_US));
  switch (controller) {
    case "pids":
      return [["pids.max", String(pids)]];
    case "memory":
      return version === 2
        ? [["memory.max", memoryMiB === undefined ? "max" : bytes]]
        : [["memory.limit_in_bytes", bytes]];
    case "cpu":
      return version === 2
        ? [["cpu.max", `${cpus === undefined ? "max" : quota} ${CPU_PERIOD_US}`]]
        : [
            ["cpu.cfs_period_us", String(CPU_PERIOD_US)],
            ["cpu.cfs_quota_us", quota],
          ];
  }
}

function signsOf(
  controller: Controller,
  version: 1 | 2,
  group: string,
  { pids = defaultPidsMax(), memoryMiB }: PartLimits,
): readonly LimitSign[] {
  if (controller === "pids") {
    const reason = `no more processes could be started: the job's limit is ${pids} per node`;
    return [{ file: join(group, "pids.events"), key: "max", reason }];
  }
  if (controller === "memory") {
    const file = join(group, version === 2 ? "memory.events" : "memory.oom_control");
    const limit =
      memoryMiB === undefined
        ? `all ${Math.floor(totalmem() / 1_048_576)} MiB of the node were in use`
        : `the job's limit is ${memoryMiB} MiB per node`;
    return [{ file, key: "oom_kill", reason: `out of memory: ${limit}` }];
  }
  return [];
}
