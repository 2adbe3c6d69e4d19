import { lstatSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import * as grpc from "@grpc/grpc-js";
import type { CommandInput__Output } from "../../../proto/gen/gpumesh/v1/CommandInput.ts";
import type { TunnelInput__Output } from "../../../proto/gen/gpumesh/v1/TunnelInput.ts";
import type { TunnelOutput } from "../../../proto/gen/gpumesh/v1/TunnelOutput.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import { send } from "../../../runtime/streams.ts";
import { userCommandName } from "../part/part-plan.ts";
import { runShell, type CommandSite } from "../remote-shell/run-shell.ts";
import { keepingChildren, stopCommand } from "./kept-children.ts";
import { PipeWriter } from "./pipe-writer.ts";
import { userCommandLine, type UserCommand } from "./user-command.ts";

export type TunnelCall = grpc.ServerDuplexStream<TunnelInput__Output, TunnelOutput>;

/** Limit for input that the command has not read yet. */
const INPUT_BYTES_MAX = 4 * 1_048_576;

/** Each time the caller has read this much more output, the command is told. It waits when the caller falls behind. */
const READ_BYTES = 262_144;

/** Endings of the files that it leaves: see user-command.sh. */
const FILES = ["in", "out", "err", "word", "read", "raw", "tty", "cut"];

const TRUNCATED =
  "the output is incomplete, because the node could not write it to its disk. Free space there, or fetch files with: gpumesh job files get";

/** The job's own command beside which it runs. */
export interface ExecTask {
  readonly attempt: number;
  readonly rank: number;
}

/** A command of a user. It outlives the stream between it and its caller. */
export class ExecSession {
  readonly #place: CommandSite;
  readonly #callerAwayMsMax: number;
  readonly #name: string;
  readonly #base: string;
  readonly #ended = new AbortController();
  readonly #input: PipeWriter;
  readonly #words: PipeWriter;
  readonly #read: PipeWriter;
  /** Bytes of input received, and how many of them are in its pipe or were read from there. */
  #received: number;
  #taken: number;
  /** How far the caller had read the output when the command was told last. */
  #toldRead = 0;
  /** The newest call of its caller. */
  #call: TunnelCall | null = null;
  #clearing: NodeJS.Timeout | undefined;

  /**
   * Throws if an earlier daemon of this node has taken input, because nobody knows how much.
   *
   * @param callerAwayMsMax how long the command waits for its caller to come back
   */
  constructor(
    place: CommandSite,
    { id, terminal, inputSent, inputTaken }: UserCommand,
    callerAwayMsMax: number,
  ) {
    this.#place = place;
    this.#callerAwayMsMax = callerAwayMsMax;
    this.#name = userCommandName(id);
    this.#base = join(place.remoteFolder, this.#name);
    this.#input = new PipeWriter(`${this.#base}.in`, place.owner, this.#ended.signal);
    this.#words = new PipeWriter(`${this.#base}.word`, place.owner, this.#ended.signal);
    this.#read = new PipeWriter(`${this.#base}.read`, place.owner, this.#ended.signal);
    // Typed input may get lost while the daemon restarts: users see that. Data must not lose a piece unnoticed.
    if (terminal === null && inputSent !== inputTaken && place.log(this.#name)?.ended === false)
      throw new Error("the node's daemon has restarted, and input may be lost: run the command again");
    this.#received = inputSent;
    this.#taken = inputSent;
  }

  get hasEnded(): boolean {
    return this.#ended.signal.aborted;
  }

  /** Starts the command or attaches to it, and copies input and output until it has ended or the caller is gone. */
  async attach(
    call: TunnelCall,
    command: UserCommand,
    { attempt, rank }: ExecTask,
    gone: AbortSignal,
  ): Promise<void> {
    clearTimeout(this.#clearing);
    this.#call = call;
    try {
      call.write({ opened: { attempt } });
      call.write({ taken: this.#taken });
      this.#listen(call);
      const { terminal, launcher, commandLine, stdoutOffset, stderrOffset } = command;
      let read = stdoutOffset;
      const { code, reason } = await runShell(
        command.keepsChildren ? keepingChildren(this.#place) : this.#place,
        {
          name: this.#name,
          commandLine: userCommandLine(this.#base, command),
          task: `task-${rank}`,
          ...(launcher && {
            toolkit: { kind: "everyNode", commandLine, processesPerNode: launcher.processesPerNode || null },
          }),
          environment: terminal === null ? {} : { TERM: terminal.type },
          stdoutOffset,
          stderrOffset,
        },
        async (stream, data) => {
          await send(call, stream === "stdout" ? { data } : { stderr: data }, gone);
          if (stream === "stdout") this.#tellRead((read += data.length));
        },
        gone,
      );
      this.#ended.abort();
      call.write({ exit: { code, reason: reason || this.#explainEnd() } });
      call.end();
    } finally {
      if (this.#call === call) this.#clearLater();
    }
  }

  /** Empty if the command has ended by itself, with all of its output. */
  #explainEnd(): string {
    if (lstatSync(`${this.#base}.cut`, { throwIfNoEntry: false }) !== undefined) return TRUNCATED;
    return this.#place.isEnding ? `attempt ${this.#place.name} is over` : "";
  }

  #listen(call: TunnelCall): void {
    const take = async ({ input, resize, stop }: TunnelInput__Output): Promise<void> => {
      if (input) await this.#take(input);
      if (resize) await this.#words.write(`${resize.rows} ${resize.columns}\n`);
      if (stop) await stopCommand(this.#place, this.#name);
    };
    call.on("data", (message: TunnelInput__Output) => {
      take(message).catch((error: unknown) => {
        const details = errorMessage(error);
        if (!this.hasEnded) call.emit("error", { code: grpc.status.FAILED_PRECONDITION, details });
      });
    });
    call.resume();
  }

  async #take({ offset, data, end }: CommandInput__Output): Promise<void> {
    // This input has already come on an earlier stream.
    if (offset !== this.#received) return;
    this.#received += data.length;
    if (this.#received - this.#taken > INPUT_BYTES_MAX)
      throw new Error(`the command has over ${INPUT_BYTES_MAX} bytes of unread input: stop sending`);
    await this.#input.write(data);
    this.#taken += data.length;
    if (!this.hasEnded) this.#call?.write({ taken: this.#taken });
    if (!end) return;
    await this.#words.write("end\n");
    await this.#input.close();
  }

  #tellRead(offset: number): void {
    if (offset - this.#toldRead < READ_BYTES) return;
    this.#toldRead = offset;
    // After the command has written all of its output, nobody reads this pipe.
    this.#read.write(`${offset}\n`).catch(() => undefined);
  }

  /** Ends the command and removes its files, unless the caller comes back for output that got lost on the way. */
  #clearLater(): void {
    this.#clearing = setTimeout(() => {
      if (wasPaused(this.#place, this.#callerAwayMsMax)) return this.#clearLater();
      this.#clear().catch(() => undefined);
      this.#ended.abort();
    }, this.#callerAwayMsMax).unref();
  }

  async #clear(): Promise<void> {
    if (this.#place.remove !== undefined) return this.#place.remove();
    await stopCommand(this.#place, this.#name);
    await Promise.all(FILES.map((ending) => rm(`${this.#base}.${ending}`, { force: true })));
  }
}

/** Whether the place's part was paused in this last time. Callers could not reach its node then. */
export function wasPaused(place: CommandSite, withinMs: number): boolean {
  return !place.isEnding && (place.runningMs?.() ?? Infinity) < withinMs;
}
