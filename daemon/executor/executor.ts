import type { FolderMount } from "./containers/folder-mount.ts";
import type { JobView } from "./job-view.ts";
import type { DataMount } from "./processes/data-mounts.ts";
import type { BindMount } from "../../model/pool/job-settings.ts";
import type { ResolvedImage } from "../../model/job/resolved-image.ts";
import type { SaverExit } from "../../model/job/savers.ts";

/**
 * The port behind which a node runs the commands of a job attempt.
 *
 * A **part** is all that one attempt runs on one node: one token, one deadline, one end. A **command** is one supervised
 * process tree in a part: a rank, `mpirun`, or a program that a remote shell asked for. Commands live outside the daemon:
 * they outlast it, and a new daemon finds them again with `list`.
 *
 * All instants are milliseconds of the boot clock (`/proc/uptime`), which counts time asleep and never steps.
 */
export interface Executor {
  /**
   * Makes the part ready for commands. Safe to repeat; the last setup counts for what starts from then on.
   * @throws ExecutorError `part-ended` when `endPart` was called for it, `bad-name` for an unusable id or token,
   *   `no-such-limit` when this machine cannot keep a limit that is asked for.
   */
  openPart(part: PartHandle, setup?: PartSetup): Promise<void>;

  /**
   * Makes the container of a part that has one, so that its commands start at once: the image is pulled unless this node
   * has it, which may take many minutes. Without this call the first start does it.
   * @param login for the image's registry, in place of the one that this node has
   * @param mountsAreThere only the pull begins before it resolves
   * @returns null for a part without a container
   * @throws ExecutorError `no-container` with what the engine or the registry said; the signal's reason when aborted.
   */
  openContainer(
    part: PartHandle,
    signal?: AbortSignal,
    login?: RegistryLogin,
    mountsAreThere?: Promise<void>,
  ): Promise<ImageConfig | null>;

  /** Progress of the image that is being pulled for this part: `is pulling IMAGE: 1.2 of 4.0 GB`; null if none is. */
  pullOf(part: PartHandle): string | null;

  /**
   * Starts a command and resolves once the start is on record. A program that cannot be executed counts as started and
   * exits with 126 or 127, as under a shell. A command that was already started under this name is adopted as it is,
   * ended or not; it never runs twice. In a paused part, the command begins when the part resumes.
   * @throws ExecutorError `no-deadline-ahead`, `part-not-open`, `part-ended`, `bad-name`, `bad-command`, `shim-failed`,
   *   `no-container`.
   */
  start(part: PartHandle, command: CommandSpec): Promise<StartedCommand>;

  /**
   * Resolves when the command has ended and nothing of its group is left behind.
   * @throws ExecutorError `unknown-command`; the signal's reason when aborted.
   */
  wait(part: PartHandle, name: string, signal?: AbortSignal): Promise<CommandExit>;

  /**
   * CPU time that the command has used so far. It may go back a little when processes of the command end.
   * @throws ExecutorError `unknown-command`.
   */
  cpuMs(part: PartHandle, name: string): Promise<number>;

  /** The live processes of the part's commands. */
  pids(part: PartHandle): readonly number[];

  /** The limits that have killed a process of the part, or kept one from starting, in words. Known until `endPart`. */
  limitsReached(part: PartHandle): readonly string[];

  /**
   * Freezes the part for at most this time, also if the daemon dies meanwhile; 0 thaws it. This never lets a paused part run.
   * Resolves once its processes stand still, or after a second: one that waits in the kernel freezes when it returns.
   * With `untilStop`, this call rejects unless all stand still within 5 s.
   */
  freeze(part: PartHandle, forMs: number, options?: { readonly untilStop?: boolean }): Promise<void>;

  /** Sends TERM to the command's whole group, its savers first, and KILL after `graceMs`. Of several calls the earliest KILL counts. */
  stop(part: PartHandle, name: string, graceMs: number): Promise<CommandExit>;

  /**
   * Ends everything of the part and checks that it is gone: TERM, `graceMs`, KILL, then no process in its groups and
   * none that carries its token. Nothing of the part starts afterwards. Safe to repeat, and for a part never opened.
   */
  endPart(part: PartHandle, graceMs: number): Promise<PartEnd>;

  /** While the part is held, a stop leaves its launchers and the processes that wait for savers alone, because other nodes may need them. */
  holdStop(part: PartHandle, isHeld: boolean): void;

  /** Whether the command has ended, or its stop waits for no saver any more. */
  haveSaversEnded(part: PartHandle, name: string): boolean;

  /**
   * Moves the instant from which the part is **paused**: none of its processes runs. A deadline ahead resumes it within a
   * second, so the caller must know that the part may run again. An earlier instant than the present one is ignored
   * unless `allowEarlier`. A paused command gets no TERM; a grace period that ends during a pause ends with KILL.
   * @throws ExecutorError `part-not-open`.
   */
  setDeadline(part: PartHandle, atMs: number, options?: { readonly allowEarlier?: boolean }): Promise<void>;

  /** Every part that was opened and not forgotten, with the state of each command, even if another daemon started it. */
  list(): Promise<readonly FoundPart[]>;

  /**
   * Drops the records of a part, its exits included. The part must have been proven gone.
   * @throws ExecutorError `part-not-gone`.
   */
  forgetPart(part: PartHandle): Promise<void>;
}

export interface PartHandle {
  /** Job and attempt, such as `12.1`: `[a-z0-9][a-z0-9.-]*`, at most 128 characters. */
  readonly id: string;
  /** The attempt folder, absolute. */
  readonly dir: string;
  /** Secret mark that every process of the part carries as GPUMESH_ATTEMPT_TOKEN: 16 to 256 of `[A-Za-z0-9._~-]`. */
  readonly token: string;
}

/** What holds for all commands of a part. */
export interface PartSetup {
  /**
   * The name of the user that they run as, and that the attempt folder belongs to; the daemon's own by default. Commands
   * of a user that does not exist here, or that this daemon may not become, end at once with 126 and say why.
   */
  readonly user?: string | undefined;
  /** For an account of the mesh outside a container: its home, which is made if it is missing. */
  readonly home?: string | undefined;
  readonly limits?: PartLimits | undefined;
  /** Folders that commands find at a path of their own, and can only read. Where this daemon cannot mount, it leaves them out. */
  readonly readable?: readonly FolderMount[] | undefined;
  /** Only for a daemon that can mount, or with a container. The working directory of a command may be in it. */
  readonly view?: JobView | undefined;
  /** As `readable`, at paths that only the commands have. Only for a daemon that can mount, and without a container. */
  readonly grafts?: readonly FolderMount[] | undefined;
  /** The data sets in the working directory. Only for a daemon that can mount. */
  readonly projectData?: readonly DataMount[] | undefined;
  /** The same for the processes that serve the attempt's folder to other nodes. */
  readonly servedData?: readonly DataMount[] | undefined;
  /** As in `Grafts`. */
  readonly project?: string | undefined;
  /** The text that commands find in /etc/hosts. Only for a daemon that can mount. */
  readonly hosts?: string | undefined;
  /** Commands then get the group of the GPUs' device files, as `grantDevices` decides. */
  readonly hasGpus?: boolean | undefined;
  /** Device files that commands cannot open. Only for a daemon that can mount, and without a container. */
  readonly deniedDevices?: readonly string[] | undefined;
  /** Commands find the files of an image in place of the node's own; their rights and limits are the same. */
  readonly container?: ContainerSetup | undefined;
}

/** The ENV, ENTRYPOINT and WORKDIR of an image. */
export interface ImageConfig {
  readonly resolved?: ResolvedImage;
  readonly environment: Readonly<Record<string, string>>;
  readonly entrypoint: readonly string[];
  readonly workingDirectory: string;
}

export interface RegistryLogin {
  readonly username: string;
  readonly password: string;
}

export interface ContainerSetup {
  /** As `docker pull` takes it. */
  readonly image: string;
  /** Asks the registry even if the node has an image of this name, unless one is pinned. */
  readonly pull?: "always";
  /** Like `pull`, but the node keeps its image if no registry has one. */
  readonly refresh?: true | undefined;
  /** As in the job: it refreshes only because of its tag. */
  readonly checksTag?: true;
  /** The image that this name stands for in the job. */
  readonly pinned?: ResolvedImage | undefined;
  /** Size of /dev/shm; by default half of the machine's memory. */
  readonly shmBytes?: number | undefined;
  /** Files and folders of this node that the container has under the same path. Those that do not exist are left out. */
  readonly folders: readonly string[];
  /** A folder that it has too, with everything that is mounted below it at any time. */
  readonly mountRoot?: string;
  /** The same for what the container can only read. */
  readonly files?: readonly string[];
  /** As in PartSetup. */
  readonly readable?: readonly FolderMount[];
  readonly view?: JobView;
  /** The operator's mounts and device files. They must exist. */
  readonly mounts?: readonly BindMount[] | undefined;
  readonly devices?: readonly string[] | undefined;
  /** UUIDs of the GPUs that the container has. */
  readonly gpus: readonly string[];
}

/** Limits for all processes of the part together. What is not given is not limited, except `pids`. */
export interface PartLimits {
  /** Processes and threads at one time. The default leaves process ids for others (`defaultPidsMax`). */
  readonly pids?: number | undefined;
  readonly memoryMiB?: number | undefined;
  /** CPU time: 1.5 is the time of one and a half CPUs. */
  readonly cpus?: number | undefined;
  /** Limits that this machine cannot keep are left out. */
  readonly bestEffort?: true | undefined;
}

export interface CommandSpec {
  /** Unique in the part, such as `task-0`: `[a-z0-9][a-z0-9-]*`, at most 128 characters. */
  readonly name: string;
  readonly argv: readonly string[];
  /** The whole environment, except GPUMESH_ATTEMPT_TOKEN. It is written to no disk if the system has a tmpfs. */
  readonly env: Readonly<Record<string, string>>;
  /** The variables of `env` that stay off all command lines, even if a shell would change their values. */
  readonly hidden?: readonly string[];
  /** In a container, these count as variables of the image: `env` overrides them, and may refer to them. */
  readonly imageEnv?: Readonly<Record<string, string>>;
  /** The variables of `env` that refer to none of the image. */
  readonly literals?: readonly string[];
  readonly cwd: string;
  /** Output is appended. Both may name the same file. */
  readonly stdoutPath: string;
  readonly stderrPath: string;
  /** How long after its deadline the part is killed. Default: `PAUSE_MS_MAX`. */
  readonly pauseMsMax?: number;
}

export interface StartedCommand {
  readonly name: string;
  readonly startedAtMs: number;
  /** The command was started earlier, perhaps by another daemon, and may have ended already. */
  readonly adopted: boolean;
}

/** `deadline`: the pause lasted too long, or the processes could not be frozen. */
export type EndedBy = "itself" | "stopped" | "deadline" | "shim-lost";

export interface CommandExit {
  /** As a shell gives it: 126 and 127 for a program that cannot run, 128 + n for signal n. After a stop, that of its savers if it is known. */
  readonly code: number;
  /** The signal that `code` stands for. A program that exits with such a code by itself looks the same. */
  readonly signal: NodeJS.Signals | null;
  readonly endedBy: EndedBy;
  readonly startedAtMs: number;
  readonly endedAtMs: number;
  readonly reason: string | null;
  /** The processes that have caught TERM at a stop; absent if none was sent, or if the shim has recorded none. */
  readonly savers?: readonly SaverExit[];
}

export type PartEnd =
  | { readonly kind: "gone" }
  | { readonly kind: "left"; readonly processes: readonly LeftProcess[] };

export interface LeftProcess {
  readonly pid: number;
  readonly command: string;
}

export interface FoundPart {
  readonly part: PartHandle;
  readonly ended: boolean;
  /** The instant from which it is paused; null if none is set on this boot. */
  readonly deadlineMs: number | null;
  readonly commands: readonly FoundCommand[];
}

export interface FoundCommand {
  readonly name: string;
  readonly state: CommandState;
}

/** `not-started`: requested, but not executed yet. `shim-lost`: the command has no shim any more, and `wait` ends it. */
export type CommandState =
  | { readonly kind: "not-started" }
  | { readonly kind: "running"; readonly startedAtMs: number }
  | { readonly kind: "exited"; readonly exit: CommandExit }
  | { readonly kind: "shim-lost" };

export type ExecutorErrorCode =
  | "bad-name"
  | "bad-command"
  | "part-not-open"
  | "part-ended"
  | "part-not-gone"
  | "no-such-limit"
  | "no-container"
  | "unknown-command"
  | "no-deadline-ahead"
  | "unsafe-folder"
  | "shim-failed";

/** An expected failure of an executor. The message says what happened and what to do next. */
export class ExecutorError extends Error {
  readonly code: ExecutorErrorCode;

  constructor(code: ExecutorErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "ExecutorError";
    this.code = code;
  }
}

/** Sets the deadline, also to an earlier instant. A part that is not open runs nothing, and gets none. */
export async function setDeadlineIfOpen(executor: Executor, part: PartHandle, atMs: number): Promise<void> {
  await executor.setDeadline(part, atMs, { allowEarlier: true }).catch((error: unknown) => {
    if (!(error instanceof ExecutorError && error.code === "part-not-open")) throw error;
  });
}

export function partEnded({ id }: PartHandle): ExecutorError {
  return new ExecutorError("part-ended", `part ${id} has ended: a new attempt is a new part`);
}

export function noDeadlineAhead(part: PartHandle): ExecutorError {
  return new ExecutorError(
    "no-deadline-ahead",
    `part ${part.id} has no deadline ahead, so nothing of it may start: set one`,
  );
}

/** @throws ExecutorError `bad-name` unless every field of the handle may be used in a path and in an environment. */
export function checkPart(part: PartHandle): void {
  if (!/^[a-z0-9][a-z0-9.-]{0,127}$/.test(part.id)) {
    throw new ExecutorError(
      "bad-name",
      `part id ${JSON.stringify(part.id)} is not usable: give one like "12.1"`,
    );
  }
  if (!/^[A-Za-z0-9._~-]{16,256}$/.test(part.token)) {
    throw new ExecutorError("bad-name", `the token of part ${part.id} is not 16 to 256 of [A-Za-z0-9._~-]`);
  }
  if (!part.dir.startsWith("/")) {
    throw new ExecutorError(
      "bad-name",
      `the folder of part ${part.id} is not absolute: ${JSON.stringify(part.dir)}`,
    );
  }
}

/** @throws ExecutorError `bad-name` or `bad-command` for what no process can be started with. */
export function checkCommand(command: CommandSpec): void {
  checkCommandName(command.name);
  const refuse = (why: string): never => {
    throw new ExecutorError("bad-command", `command ${command.name} cannot be started: ${why}`);
  };
  if (command.argv.length === 0 || command.argv[0] === "") refuse("argv names no program");
  for (const path of [command.cwd, command.stdoutPath, command.stderrPath]) {
    if (!path.startsWith("/")) refuse(`${JSON.stringify(path)} is not an absolute path`);
  }
  for (const name of Object.keys(command.env)) {
    if (name === "" || name.includes("="))
      refuse(`${JSON.stringify(name)} is not a valid environment variable name`);
  }
  const strings = [...command.argv, ...Object.entries(command.env).flat(), command.cwd];
  if ([...strings, command.stdoutPath, command.stderrPath].some((text) => text.includes("\0"))) {
    refuse("there is a NUL character in its arguments, environment or paths");
  }
}

/** @throws ExecutorError `bad-name`. Dots are refused: a command's cgroup is among files with dots in their names. */
export function checkCommandName(name: string): void {
  if (!/^[a-z0-9][a-z0-9-]{0,127}$/.test(name)) {
    throw new ExecutorError(
      "bad-name",
      `command name ${JSON.stringify(name)} is not usable: give one like "task-0"`,
    );
  }
}
