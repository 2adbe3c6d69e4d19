import { existsSync, mkdirSync, rmSync } from "node:fs";
import { lchown, mkdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { writeDisposable } from "../../runtime/node-files.ts";
import { bootClockMs, readBootId } from "./boot-clock.ts";
import { makeGroupOutsideService, openCgroups, removeCgroup, shimsCgroup } from "./processes/cgroup.ts";
import { commandGroup, type CommandGroup } from "./processes/command-group.ts";
import { commandState, guardOf, requestStop } from "./command-state.ts";
import { Containers } from "./containers/containers.ts";
import { grantDevices } from "./device-groups.ts";
import { sendSignal } from "./processes/processes.ts";
import { findTmpfs, makeDeadlineFolder, readDeadline, writeDeadline } from "./shim/deadline-file.ts";
import {
  checkCommand,
  checkPart,
  ExecutorError,
  noDeadlineAhead,
  partEnded,
  type CommandExit,
  type CommandSpec,
  type CommandState,
  type Executor,
  type FoundPart,
  type ImageConfig,
  type PartEnd,
  type PartHandle,
  type PartSetup,
  type RegistryLogin,
  type StartedCommand,
} from "./executor.ts";
import type { ExecutorCapabilities } from "./executor-capabilities.ts";
import { untilFolderShows } from "./folder-watch.ts";
import { linkView, unlinkView } from "./job-view.ts";
import { findLaunchTools, renderLaunch, type LaunchTools } from "./shim/launch-file.ts";
import { defaultPidsMax, LimitGroups } from "./processes/limit-groups.ts";
import { askUnguarded, endProcesses, isPartGone, KILL_MS_MAX } from "./processes/part-ending.ts";
import {
  existingCommand,
  PartFolder,
  tokenEntry,
  type CommandFolder,
  type PartRecord,
} from "./part-folder.ts";
import { runAs } from "./run-as.ts";
import { linkToShims, spawnShim, type SpawnedShim } from "./shim/spawn-shim.ts";
import { Turns } from "../../runtime/turns.ts";
import { accountMounts, prepareAccount } from "./mesh-account.ts";

export interface ProcessExecutorOptions {
  /** Absolute path of the folder for records. Only one daemon may use it. */
  readonly stateDir: string;
  /** Names this daemon's cgroups and deadline files, such as `gpumesh-<instance>`. Only one daemon may use it. */
  readonly cgroupBaseName: string;
  /** `version1` and `off` do without cgroup v2, or any cgroup, on a machine that has them. */
  readonly cgroups?: "auto" | "version1" | "off";
  /** Folders of this node that every container has, besides those of its part. */
  readonly containerFolders?: readonly string[];
}

/** Interval for changes that no watch reported, and for shims that died. */
const LOOK_INTERVAL_MS = 1_000;
const START_LOOK_INTERVAL_MS = 100;
const FREEZE_WAIT_MS_MAX = 1_000;
/** For a freeze before a stop. */
const STOP_WAIT_MS_MAX = 5_000;
/** How long a shim that another daemon spawned may take to appear. */
const SHIM_APPEAR_MS_MAX = 10_000;

/**
 * Runs commands as processes of this machine, each under a shim (shim/shim.sh). The shim lives outside the daemon,
 * keeps the deadline and records the exit. All state is on disk, so any instance with the same options will do.
 */
export class ProcessExecutor implements Executor {
  readonly capabilities: ExecutorCapabilities;
  readonly #stateDir: string;
  readonly #deadlineFolder: string;
  readonly #cgroupBase: string | null;
  readonly #outsideService: string | null;
  readonly #limits: LimitGroups;
  readonly #bootId = readBootId();
  readonly #tools: LaunchTools = findLaunchTools();
  readonly #shimDir: string;
  /** Starts that are under way, by command folder, so that two calls share one. */
  readonly #starting = new Map<string, Promise<StartedCommand>>();
  /** Ends that are under way, by part. */
  readonly #ending = new Map<string, Promise<PartEnd>>();
  /** Starting a process takes milliseconds: a daemon that started fifty at once would miss its lease meanwhile. */
  readonly #turns = new Turns();
  readonly #containers: Containers;

  constructor(options: ProcessExecutorOptions) {
    const cgroup = openCgroups(options.cgroupBaseName, options.cgroups);
    this.#limits = LimitGroups.open(options.cgroupBaseName, cgroup);
    const tmpfs = findTmpfs();
    this.capabilities = {
      cgroup,
      parentDeathSignal: this.#tools.setpriv !== null,
      deadlineOnTmpfs: tmpfs !== undefined,
      limits: this.#limits.controllers,
    };
    this.#stateDir = options.stateDir;
    this.#deadlineFolder = join(tmpfs ?? options.stateDir, options.cgroupBaseName);
    this.#containers = new Containers(options);
    this.#cgroupBase = cgroup.kind === "none" ? null : cgroup.base;
    this.#outsideService = cgroup.kind === "none" ? null : makeGroupOutsideService(options.cgroupBaseName);
    this.#shimDir = linkToShims(options.stateDir);
  }

  async openPart(part: PartHandle, setup: PartSetup = {}): Promise<void> {
    const folder = this.#folder(part);
    if (folder.ended) throw partEnded(part);
    this.#limits.set(part.id, setup.limits ?? {});
    await mkdir(part.dir, { recursive: true, mode: 0o700 });
    const as = runAs(setup.user);
    if (as.kind === "user") await lchown(part.dir, as.user.uid, as.user.gid);
    makeDeadlineFolder(this.#deadlineFolder);
    const { id, dir, token } = part;
    const deadlineFile = folder.record()?.deadlineFile ?? join(this.#deadlineFolder, id);
    folder.create({ id, dir, token, deadlineFile, setup });
    if (setup.hosts !== undefined) writeDisposable(folder.hostsFile, setup.hosts, 0o644);
    if (as.kind === "user" && setup.home !== undefined)
      await prepareAccount(folder.accountFolder, { ...as.user, home: setup.home });
    if (setup.view !== undefined && setup.container === undefined) await linkView(setup.view);
    const cgroup = this.#partCgroup(part);
    if (cgroup !== null) await mkdir(cgroup, { recursive: true });
  }

  async openContainer(
    part: PartHandle,
    signal?: AbortSignal,
    login?: RegistryLogin,
    mountsAreThere?: Promise<void>,
  ): Promise<ImageConfig | null> {
    return this.#containers.enter(this.#openRecord(part), signal, { login, mountsAreThere });
  }

  pullOf({ id }: PartHandle): string | null {
    return this.#containers.pulls.get(id) ?? null;
  }

  async start(part: PartHandle, command: CommandSpec): Promise<StartedCommand> {
    checkCommand(command);
    const folder = this.#folder(part).command(command.name);
    const underWay = this.#starting.get(folder.path);
    if (underWay !== undefined) return { ...(await underWay), adopted: true };
    const start = this.#start(part, command, folder).finally(() => this.#starting.delete(folder.path));
    this.#starting.set(folder.path, start);
    return start;
  }

  async wait(part: PartHandle, name: string, signal?: AbortSignal): Promise<CommandExit> {
    const folder = existingCommand(this.#folder(part), name);
    const beganMs = bootClockMs();
    const read = async (): Promise<CommandExit | undefined> => {
      const state = this.#state(folder);
      switch (state.kind) {
        case "exited":
          return state.exit;
        case "running":
          // The watcher does this too, but it may have been killed.
          if (guardOf(folder, this.#bootId) === undefined && !folder.hasReturned) {
            folder.markUnguarded();
            await this.#group(part, folder).kill();
          }
          return undefined;
        case "not-started":
          if (this.#starting.has(folder.path) || bootClockMs() - beganMs < SHIM_APPEAR_MS_MAX)
            return undefined;
          return this.#giveUp(part, folder, "the command's supervisor (shim) never started it", signal);
        case "shim-lost":
          return this.#giveUp(
            part,
            folder,
            "the command's supervisor (shim) died, so the daemon stopped the command",
            signal,
          );
      }
    };
    return untilFolderShows(folder.path, read, { pollMs: LOOK_INTERVAL_MS, signal });
  }

  async cpuMs(part: PartHandle, name: string): Promise<number> {
    return this.#group(part, existingCommand(this.#folder(part), name)).cpuMs();
  }

  limitsReached(part: PartHandle): readonly string[] {
    return this.#limits.reached(part.id, this.#folder(part).record()?.setup.limits ?? {});
  }

  pids(part: PartHandle): readonly number[] {
    return this.#running(part).flatMap((command) => this.#group(part, command).members());
  }

  async freeze(part: PartHandle, forMs: number, { untilStop = false } = {}): Promise<void> {
    if (this.#folder(part).gone) return;
    const [commands, beganMs] = [this.#running(part), bootClockMs()];
    writeDeadline(`${this.#openRecord(part).deadlineFile}.snapshot`, forMs && beganMs + forMs);
    this.#wakeGuards(commands);
    if (forMs === 0) return;
    const groups = commands.map((command) => this.#group(part, command));
    const isFrozen = (): boolean => groups.every((group) => group.isFrozen());
    const waitMsMax = untilStop ? STOP_WAIT_MS_MAX : FREEZE_WAIT_MS_MAX;
    while (!isFrozen() && bootClockMs() - beganMs < waitMsMax) await sleep(5);
    if (untilStop && !isFrozen()) throw new Error("the ranks did not freeze in time");
  }

  holdStop(part: PartHandle, isHeld: boolean): void {
    const folder = this.#folder(part);
    if (!existsSync(folder.path)) return;
    folder.hold(isHeld);
    if (!isHeld) this.#wakeGuards(this.#running(part));
  }

  haveSaversEnded(part: PartHandle, name: string): boolean {
    const command = this.#folder(part).command(name);
    return command.haveSaversEnded || this.#state(command).kind !== "running";
  }

  #wakeGuards(commands: readonly CommandFolder[]): void {
    for (const guard of commands.flatMap((command) => guardOf(command, this.#bootId) ?? []))
      sendSignal(guard, "SIGUSR1");
  }

  #running(part: PartHandle): readonly CommandFolder[] {
    return this.#folder(part)
      .commands()
      .filter((command) => this.#state(command).kind === "running");
  }

  async stop(part: PartHandle, name: string, graceMs: number): Promise<CommandExit> {
    requestStop(existingCommand(this.#folder(part), name), bootClockMs() + graceMs, this.#bootId);
    return this.wait(part, name);
  }

  async endPart(part: PartHandle, graceMs: number): Promise<PartEnd> {
    const folder = this.#folder(part);
    const killAtMs = bootClockMs() + graceMs;
    // The mark comes first: a command that starts now sees it, or is in its group already and is ended below.
    const wasEnded = folder.ended;
    const standsMs = existsSync(folder.path) ? folder.markEnded(killAtMs) : killAtMs;
    for (const command of folder.commands()) requestStop(command, standsMs, this.#bootId);
    const end = this.#ending.get(part.id) ?? this.#endPart(part, folder, standsMs, wasEnded);
    this.#ending.set(part.id, end);
    return end.finally(() => this.#ending.delete(part.id));
  }

  async setDeadline(
    part: PartHandle,
    atMs: number,
    options: { readonly allowEarlier?: boolean } = {},
  ): Promise<void> {
    const folder = this.#folder(part);
    const path = this.#openRecord(part).deadlineFile;
    const standsMs = readDeadline(path);
    const isEarlier = standsMs !== undefined && atMs < standsMs;
    if (folder.gone || (isEarlier && options.allowEarlier !== true)) return;
    writeDeadline(path, atMs);
  }

  async list(): Promise<readonly FoundPart[]> {
    return PartFolder.list(this.#stateDir).flatMap((folder) => {
      const record = folder.record();
      if (record === undefined) return [];
      const { id, dir, token, deadlineFile } = record;
      const commands = folder
        .commands()
        .map((command) => ({ name: command.name, state: this.#state(command) }));
      // On a disk it may be from an earlier boot, whose clock means nothing now.
      const deadlineMs = this.capabilities.deadlineOnTmpfs ? (readDeadline(deadlineFile) ?? null) : null;
      return [{ part: { id, dir, token }, ended: folder.ended, deadlineMs, commands }];
    });
  }

  async forgetPart(part: PartHandle): Promise<void> {
    const folder = this.#folder(part);
    const record = folder.record();
    if (record !== undefined && !folder.gone) {
      throw new ExecutorError(
        "part-not-gone",
        `part ${part.id} is not proven gone: end it before it is forgotten`,
      );
    }
    if (record?.setup.view !== undefined) await unlinkView(record.setup.view);
    await folder.remove();
    if (record?.setup.container !== undefined) this.#containers.clear();
  }

  async #endPart(
    part: PartHandle,
    folder: PartFolder,
    killAtMs: number,
    wasEnded: boolean,
  ): Promise<PartEnd> {
    const record = folder.record();
    const commands = folder.commands();
    const cgroup = this.#partCgroup(part);
    const groups = commands.map((command) => this.#group(part, command));
    // A container's own process descends from no shim.
    const since = record?.setup.container === undefined ? this.#firstShimStart(commands) : 0;
    const processes = { cgroup, groups, tokenEntry: tokenEntry(part), since };
    if (!(await isPartGone(processes))) {
      // Sends TERM only once: many programs end at a second one, even if they have work to save.
      if (!wasEnded && killAtMs > bootClockMs()) await askUnguarded(processes);
      const end = await endProcesses(processes, () => folder.killAtMs ?? killAtMs);
      if (end.kind === "left") return end;
    }
    await Promise.all(commands.map((command) => this.#settle(part, command)));
    if (cgroup !== null) await removeCgroup(cgroup);
    await this.#limits.remove(part.id);
    if (record !== undefined) {
      // In this order, because a deadline that is moved meanwhile would leave its file behind.
      folder.markGone();
      for (const path of [record.deadlineFile, `${record.deadlineFile}.snapshot`])
        rmSync(path, { force: true });
    }
    return { kind: "gone" };
  }

  /** The start time of the oldest shim of these commands, in clock ticks after boot; 0 if that is not known. */
  #firstShimStart(commands: readonly CommandFolder[]): number {
    const shims = commands.map((command) => command.shim());
    const starts = shims.map((shim) => (shim?.bootId === this.#bootId ? shim.startTime : 0));
    return starts.length === 0 ? 0 : Math.min(...starts);
  }

  async #start(part: PartHandle, command: CommandSpec, folder: CommandFolder): Promise<StartedCommand> {
    const record = this.#openRecord(part);
    const adopted = folder.isTakenUp;
    let spawned: SpawnedShim = { ended: null };
    if (!adopted) {
      const inside = await this.#containers.enter(record);
      const as = runAs(record.setup.user);
      const hasGpus = record.setup.hasGpus === true;
      const grant = as.kind === "user" && inside === null ? await grantDevices(as.user, hasGpus) : null;
      await this.#turns.next();
      if (this.#folder(part).ended) throw partEnded(part);
      if (readDeadline(record.deadlineFile) === undefined) throw noDeadlineAhead(part);
      if (as.kind === "refused") {
        const { startedAtMs } = folder.recordRefusal(as.reason, bootClockMs());
        return { name: command.name, startedAtMs, adopted };
      }
      const cgroup = this.#commandCgroup(part, folder);
      // No await between the look for the end and the spawn: either this call sees the end, or the end sees the folder.
      if (cgroup !== null) mkdirSync(cgroup, { recursive: true });
      const places = {
        deadlineFile: record.deadlineFile,
        tokenFile: join(this.#folder(part).path, "token"),
        cgroup,
        shimsCgroup: this.#cgroupBase && shimsCgroup(this.#cgroupBase),
        outsideService: this.#outsideService,
        limits: this.#limits.of(part.id, record.setup.limits ?? {}),
        user: as.kind === "user" ? as.user : null,
        userPidsMax: this.#limits.controllers.includes("pids") ? null : defaultPidsMax(),
        inside,
        grant,
        readable: [...accountMounts(this.#folder(part).accountFolder), ...(record.setup.readable ?? [])],
        deniedDevices: record.setup.deniedDevices,
        view: record.setup.view,
        projectData: record.setup.projectData,
        hostsFile: record.setup.hosts && this.#folder(part).hostsFile,
        grafts: record.setup.grafts && {
          mounts: record.setup.grafts,
          scratch: folder.path,
          project: record.setup.project,
        },
      };
      const { settings, script } = renderLaunch(part, command, places, this.#tools);
      folder.create(settings);
      spawned = spawnShim(this.#shimDir, folder, { folder: dirname(record.deadlineFile), text: script });
    }
    const giveUpAtMs = adopted ? bootClockMs() + SHIM_APPEAR_MS_MAX : Infinity;
    const startedAtMs = await untilFolderShows(
      folder.path,
      async () => this.#startedAt(part, folder, spawned, giveUpAtMs),
      { pollMs: START_LOOK_INTERVAL_MS },
    );
    return { name: command.name, startedAtMs, adopted };
  }

  /** When the command started, once that is known; undefined before. */
  async #startedAt(
    part: PartHandle,
    folder: CommandFolder,
    spawned: SpawnedShim,
    giveUpAtMs: number,
  ): Promise<number | undefined> {
    // Read before the state: if the shim had ended by then, there is no change to wait for.
    const ended = spawned.ended;
    const state = this.#state(folder);
    switch (state.kind) {
      case "running":
        return state.startedAtMs;
      case "exited":
        if (folder.started() === undefined && state.exit.endedBy === "deadline") throw noDeadlineAhead(part);
        return state.exit.startedAtMs;
      case "shim-lost":
        return (
          await this.#giveUp(
            part,
            folder,
            "the command's supervisor (shim) died, so the daemon stopped the command",
          )
        ).startedAtMs;
      case "not-started":
        if (bootClockMs() >= giveUpAtMs) {
          const reason = "the record of the command's start is incomplete, so the daemon stopped the command";
          return (await this.#giveUp(part, folder, reason)).startedAtMs;
        }
        // A shim that finds the command taken up by another one leaves it to that one.
        if (ended === null || folder.isTakenUp) return undefined;
        throw new ExecutorError(
          "shim-failed",
          `command ${folder.name} of part ${part.id} was not started: ${ended}. Check that ${folder.path} can be written`,
        );
    }
  }

  #state(folder: CommandFolder): CommandState {
    return commandState(folder, this.#bootId);
  }

  /** Ends a command that has no shim, and records the exit once its group is empty, however long that takes. */
  async #giveUp(
    part: PartHandle,
    folder: CommandFolder,
    reason: string,
    signal?: AbortSignal,
  ): Promise<CommandExit> {
    folder.markLost();
    const group = this.#group(part, folder);
    while (!group.isEmpty()) {
      await group.kill();
      await sleep(10, undefined, { ...(signal && { signal }) });
    }
    const endedAtMs = bootClockMs();
    const startedAtMs = folder.started()?.startedAtMs ?? endedAtMs;
    return folder.recordExit({
      code: 137,
      signal: "SIGKILL",
      endedBy: "shim-lost",
      startedAtMs,
      endedAtMs,
      reason,
    });
  }

  /** Makes sure that a command of a part that is gone has its exit on record. */
  async #settle(part: PartHandle, folder: CommandFolder): Promise<void> {
    const giveUpAtMs = bootClockMs() + KILL_MS_MAX;
    for (;;) {
      const state = this.#state(folder);
      if (state.kind === "exited") return;
      if (state.kind === "shim-lost" || bootClockMs() >= giveUpAtMs) {
        await this.#giveUp(
          part,
          folder,
          "the attempt was stopped, and the command's supervisor (shim) recorded no exit code",
        );
        return;
      }
      await sleep(10);
    }
  }

  #openRecord(part: PartHandle): PartRecord {
    const record = this.#folder(part).record();
    if (record !== undefined) return record;
    throw new ExecutorError("part-not-open", `part ${part.id} is not open on this node: open it first`);
  }

  #folder(part: PartHandle): PartFolder {
    checkPart(part);
    return new PartFolder(this.#stateDir, part.id);
  }

  #group(part: PartHandle, folder: CommandFolder): CommandGroup {
    return commandGroup(folder, this.#commandCgroup(part, folder), this.#bootId);
  }

  #partCgroup(part: PartHandle): string | null {
    return this.#cgroupBase && join(this.#cgroupBase, `part-${part.id}`);
  }

  #commandCgroup(part: PartHandle, folder: CommandFolder): string | null {
    const partCgroup = this.#partCgroup(part);
    return partCgroup && join(partCgroup, folder.name);
  }
}
