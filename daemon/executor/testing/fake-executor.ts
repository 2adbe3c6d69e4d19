import {
  checkCommand,
  checkPart,
  ExecutorError,
  noDeadlineAhead,
  partEnded,
  type CommandExit,
  type CommandSpec,
  type CommandState,
  type EndedBy,
  type Executor,
  type FoundPart,
  type PartEnd,
  type PartHandle,
  type PartSetup,
  type StartedCommand,
} from "../executor.ts";
import { signalOf } from "../part-folder.ts";
import { PAUSE_MS_MAX } from "../../../model/job/pause.ts";
import type { SaverExit } from "../../../model/job/savers.ts";

/** The clock of a simulated machine. */
export interface FakeClock {
  bootClockMs(): number;
  /** Calls `call` once, at `atMs`, or at once if that has passed. The result cancels the call. */
  at(atMs: number, call: () => void): () => void;
}

/** What a command does instead of running a program. */
export interface FakeProgram {
  /** Null if it runs until it is ended. */
  readonly runsForMs: number | null;
  readonly code: number;
  /** With `savesForMs` it saves its work for that long, and ends with `code`. */
  readonly onTerm: "end" | "ignore" | { readonly savesForMs: number };
  /** Stuck in the kernel: not even KILL ends it. */
  readonly isStuck?: boolean;
  readonly stdout?: string;
  /** It uses a whole CPU. Without this it uses none. */
  readonly computes?: true;
  /** Processes that it needs at one time. If the part may not have so many, it fails as a shell does. */
  readonly processes?: number;
}

export interface FakeExecutorOptions {
  readonly clock: FakeClock;
  readonly program: (command: CommandSpec) => FakeProgram;
  /** Names of the users that commands can run as. */
  readonly users?: readonly string[];
  /** Called when a command is frozen or thawed. */
  readonly onPause?: (part: PartHandle, command: string, isPaused: boolean) => void;
}

interface FakePart {
  readonly handle: PartHandle;
  setup: PartSetup;
  readonly commands: Map<string, FakeCommand>;
  deadlineMs: number | null;
  state: "open" | "ended" | "gone";
}

interface FakeCommand {
  readonly spec: CommandSpec;
  readonly program: FakeProgram;
  readonly startedAtMs: number;
  /** Why it could not do its work. */
  readonly refusal: string | null;
  readonly ended: PromiseWithResolvers<CommandExit>;
  /** How long it has run up to `runsSinceMs`, which is null while it is frozen. */
  ranMs: number;
  runsSinceMs: number | null;
  /** When it ends by itself, in ms of its own run. */
  endsAfterMs: number;
  ending: { readonly by: EndedBy; readonly killAtMs: number; readonly hasTerm: boolean } | null;
  exit: CommandExit | null;
  cancel: () => void;
}

/** As `KILL_MS_MAX` of the process executor. */
const STUCK_MS_MAX = 2_000;

/**
 * An executor in memory that keeps the contract under a clock of the caller's. One instance is one machine. It includes
 * the shims, so it stays when a simulated daemon restarts.
 */
export class FakeExecutor implements Executor {
  readonly #clock: FakeClock;
  readonly #program: (command: CommandSpec) => FakeProgram;
  readonly #users: readonly string[];
  readonly #onPause: FakeExecutorOptions["onPause"];
  readonly #parts = new Map<string, FakePart>();
  readonly #output = new Map<string, string>();

  constructor(options: FakeExecutorOptions) {
    this.#clock = options.clock;
    this.#program = options.program;
    this.#users = options.users ?? [];
    this.#onPause = options.onPause;
  }

  async openPart(part: PartHandle, setup: PartSetup = {}): Promise<void> {
    checkPart(part);
    const known = this.#parts.get(part.id);
    if (known !== undefined && known.state !== "open") throw partEnded(part);
    if (known !== undefined) known.setup = setup;
    else
      this.#parts.set(part.id, { handle: part, setup, commands: new Map(), deadlineMs: null, state: "open" });
  }

  async openContainer(part: PartHandle): ReturnType<Executor["openContainer"]> {
    this.#open(part);
    return null;
  }

  pullOf(): null {
    return null;
  }

  async start(part: PartHandle, spec: CommandSpec): Promise<StartedCommand> {
    checkPart(part);
    checkCommand(spec);
    const open = this.#open(part);
    const known = open.commands.get(spec.name);
    if (known !== undefined) return { name: spec.name, startedAtMs: known.startedAtMs, adopted: true };
    if (open.state !== "open") throw partEnded(part);
    const nowMs = this.#clock.bootClockMs();
    if (open.deadlineMs === null) throw noDeadlineAhead(part);
    const refusal = this.#refusal(open.setup, this.#program(spec));
    const program = refusal === null ? this.#program(spec) : { ...FAILS_AT_ONCE, code: refusal.code };
    const command: FakeCommand = {
      spec,
      program,
      startedAtMs: nowMs,
      refusal: refusal?.reason ?? null,
      ended: Promise.withResolvers(),
      ranMs: 0,
      runsSinceMs: open.deadlineMs > nowMs ? nowMs : null,
      endsAfterMs: program.runsForMs ?? Infinity,
      ending: null,
      exit: null,
      cancel: () => {},
    };
    open.commands.set(spec.name, command);
    this.#output.set(spec.stdoutPath, this.output(spec.stdoutPath) + (program.stdout ?? ""));
    this.#review(open, command);
    return { name: spec.name, startedAtMs: nowMs, adopted: false };
  }

  async wait(part: PartHandle, name: string, signal?: AbortSignal): Promise<CommandExit> {
    signal?.throwIfAborted();
    const { promise: aborted, reject } = Promise.withResolvers<never>();
    const abort = (): void => reject(signal?.reason);
    signal?.addEventListener("abort", abort);
    try {
      return await Promise.race([this.#command(part, name).ended.promise, aborted]);
    } finally {
      signal?.removeEventListener("abort", abort);
    }
  }

  limitsReached(): readonly string[] {
    return [];
  }

  pids(): readonly number[] {
    return [];
  }

  /** Its commands write no files. */
  async freeze(): Promise<void> {}

  /** Each command is one process, so none is held for another. */
  holdStop(): void {}

  haveSaversEnded(): boolean {
    return true;
  }

  async cpuMs(part: PartHandle, name: string): Promise<number> {
    const command = this.#command(part, name);
    return command.program.computes === true ? this.#ranMs(command) : 0;
  }

  async stop(part: PartHandle, name: string, graceMs: number): Promise<CommandExit> {
    const command = this.#command(part, name);
    this.#requestStop(this.#open(part), command, graceMs);
    return command.ended.promise;
  }

  async endPart(part: PartHandle, graceMs: number): Promise<PartEnd> {
    checkPart(part);
    const known = this.#parts.get(part.id);
    if (known === undefined) return { kind: "gone" };
    if (known.state === "open") known.state = "ended";
    const commands = [...known.commands.values()];
    for (const command of commands) this.#requestStop(known, command, graceMs);
    const givenUp = Promise.withResolvers<void>();
    const cancel = this.#clock.at(this.#clock.bootClockMs() + graceMs + STUCK_MS_MAX, givenUp.resolve);
    await Promise.race([Promise.all(commands.map((command) => command.ended.promise)), givenUp.promise]);
    cancel();
    const left = commands.filter((command) => command.exit === null);
    if (left.length > 0) {
      return {
        kind: "left",
        processes: left.map(({ spec }, at) => ({ pid: at + 1, command: spec.argv.join(" ") })),
      };
    }
    known.state = "gone";
    return { kind: "gone" };
  }

  async setDeadline(
    part: PartHandle,
    atMs: number,
    options: { readonly allowEarlier?: boolean } = {},
  ): Promise<void> {
    const open = this.#open(part);
    const isEarlier = open.deadlineMs !== null && atMs < open.deadlineMs;
    if (open.state === "gone" || (isEarlier && options.allowEarlier !== true)) return;
    open.deadlineMs = atMs;
    for (const command of open.commands.values()) this.#review(open, command);
  }

  async list(): Promise<readonly FoundPart[]> {
    return [...this.#parts.values()].map(({ handle, state, deadlineMs, commands }) => ({
      part: handle,
      ended: state !== "open",
      deadlineMs: state === "gone" ? null : deadlineMs,
      commands: [...commands.values()].map((command) => ({
        name: command.spec.name,
        state: stateOf(command),
      })),
    }));
  }

  async forgetPart(part: PartHandle): Promise<void> {
    const known = this.#parts.get(part.id);
    if (known !== undefined && known.state !== "gone") {
      throw new ExecutorError(
        "part-not-gone",
        `part ${part.id} is not proven gone: end it before it is forgotten`,
      );
    }
    this.#parts.delete(part.id);
  }

  /** All that commands have printed to this path. */
  output(path: string): string {
    return this.#output.get(path) ?? "";
  }

  isPaused(part: PartHandle, name: string): boolean {
    const { exit, runsSinceMs } = this.#command(part, name);
    return exit === null && runsSinceMs === null;
  }

  /** Kills the shim of a command, and with it the command. */
  loseShim(part: PartHandle, name: string): void {
    this.#finish(this.#command(part, name), 137, "shim-lost");
  }

  #refusal({ user, limits }: PartSetup, program: FakeProgram): { code: number; reason: string } | null {
    if (user !== undefined && !this.#users.includes(user)) {
      return { code: 126, reason: `there is no user ${user} on this node` };
    }
    const pidsMax = limits?.pids ?? Infinity;
    if ((program.processes ?? 1) <= pidsMax) return null;
    const reason = `no more processes could be started: the job's limit is ${pidsMax} per node`;
    return { code: 2, reason };
  }

  #requestStop(part: FakePart, command: FakeCommand, graceMs: number): void {
    if (command.exit !== null) return;
    const killAtMs = Math.min(this.#clock.bootClockMs() + graceMs, command.ending?.killAtMs ?? Infinity);
    command.ending = { by: "stopped", hasTerm: false, ...command.ending, killAtMs };
    this.#review(part, command);
  }

  /** Does what is due for a command now, and plans a call for the next step. */
  #review(part: FakePart, command: FakeCommand): void {
    command.cancel();
    if (command.exit !== null) return;
    const { program, spec } = command;
    const nowMs = this.#clock.bootClockMs();
    const deadlineMs = part.deadlineMs ?? 0;
    const isPaused = deadlineMs <= nowMs;
    if (this.#ranMs(command) >= command.endsAfterMs && command.runsSinceMs !== null)
      return this.#finish(command, program.code, command.ending?.by ?? "itself");
    if (isPaused !== (command.runsSinceMs === null)) {
      command.ranMs = this.#ranMs(command);
      command.runsSinceMs = isPaused ? null : nowMs;
      this.#onPause?.(part.handle, spec.name, isPaused);
    }
    if (command.ending?.hasTerm === false && !isPaused) {
      command.ending = { ...command.ending, hasTerm: true };
      const { onTerm, isStuck } = program;
      if (onTerm === "end" && isStuck !== true) return this.#finish(command, 143, command.ending.by);
      if (typeof onTerm !== "string")
        command.endsAfterMs = Math.min(command.endsAfterMs, this.#ranMs(command) + onTerm.savesForMs);
    }
    const killAtMs = Math.min(
      command.ending?.killAtMs ?? Infinity,
      deadlineMs + (spec.pauseMsMax ?? PAUSE_MS_MAX),
    );
    if (killAtMs <= nowMs) {
      if (program.isStuck !== true) this.#finish(command, 137, command.ending?.by ?? "deadline");
      return;
    }
    const endsAtMs = nowMs + command.endsAfterMs - this.#ranMs(command);
    const nextMs = isPaused ? killAtMs : Math.min(killAtMs, deadlineMs, endsAtMs);
    command.cancel = this.#clock.at(nextMs, () => this.#review(part, command));
  }

  #ranMs({ ranMs, runsSinceMs, exit }: FakeCommand): number {
    return runsSinceMs === null
      ? ranMs
      : ranMs + (exit?.endedAtMs ?? this.#clock.bootClockMs()) - runsSinceMs;
  }

  #finish(command: FakeCommand, code: number, endedBy: EndedBy): void {
    if (command.exit !== null) return;
    command.cancel();
    const { startedAtMs } = command;
    const endedAtMs = this.#clock.bootClockMs();
    const reason = endedBy === "itself" ? command.refusal : null;
    const saver: SaverExit = command.runsSinceMs !== null && code === command.program.code ? code : "killed";
    const savers = typeof command.program.onTerm === "string" ? [] : [saver];
    const wasAsked = endedBy === "stopped" && command.ending?.hasTerm === true;
    command.exit = {
      code,
      signal: signalOf(code),
      endedBy,
      startedAtMs,
      endedAtMs,
      reason,
      ...(wasAsked && { savers }),
    };
    command.ended.resolve(command.exit);
  }

  #open(part: PartHandle): FakePart {
    const known = this.#parts.get(part.id);
    if (known !== undefined) return known;
    throw new ExecutorError("part-not-open", `part ${part.id} is not open on this node: open it first`);
  }

  #command(part: PartHandle, name: string): FakeCommand {
    const command = this.#parts.get(part.id)?.commands.get(name);
    if (command !== undefined) return command;
    throw new ExecutorError(
      "unknown-command",
      `no command ${name} is on record in part ${part.id}: start it first`,
    );
  }
}

const FAILS_AT_ONCE: FakeProgram = { runsForMs: 0, code: 0, onTerm: "end" };

function stateOf(command: FakeCommand): CommandState {
  return command.exit === null
    ? { kind: "running", startedAtMs: command.startedAtMs }
    : { kind: "exited", exit: command.exit };
}
