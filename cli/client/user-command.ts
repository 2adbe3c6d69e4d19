import { randomBytes } from "node:crypto";
import type { ClientDuplexStream } from "@grpc/grpc-js";
import type { CommandEnd__Output as CommandEnd } from "../../proto/gen/gpumesh/v1/CommandEnd.ts";
import type { TunnelInput } from "../../proto/gen/gpumesh/v1/TunnelInput.ts";
import type { TunnelOpen } from "../../proto/gen/gpumesh/v1/TunnelOpen.ts";
import type { TunnelOutput__Output as TunnelOutput } from "../../proto/gen/gpumesh/v1/TunnelOutput.ts";
import { BrokenCall } from "./broken-call.ts";
import type { Connection } from "./connection.ts";
import { Retrying } from "./retrying.ts";

export interface TerminalSize {
  readonly rows: number;
  readonly columns: number;
}

export interface CommandOptions {
  /** A line for the shell. */
  readonly commandLine: string;
  /** Runs the command in a terminal of this size and type (`TERM`). Then all of its output is standard output. */
  readonly terminal?: TerminalSize & { readonly type: string };
  /** Processes that the command leaves behind go on until the job ends, and `stop` only hangs up, as with ssh. */
  readonly keepsChildren?: boolean;
  /** Called with each piece of output. The next piece comes when the promise has resolved. */
  readonly onOutput: (stream: "stdout" | "stderr", data: Uint8Array) => Promise<void>;
}

export interface ExecOptions extends CommandOptions {
  /** The rank beside which the command runs, with all that the rank has. Default: 0. */
  readonly rank?: number;
  /** Instead of a rank: a node of the job, which may have no rank. */
  readonly node?: string;
  /** Gives the command the variables of a job that runs it on every node, such as torchrun's. */
  readonly launcher?: {
    /** 0 for one process for each GPU. */
    readonly processesPerNode: number;
  };
}

/** A place in a job, or a node. */
type CommandTarget = Pick<TunnelOpen, "jobId" | "rank" | "partNode" | "node">;

interface Piece {
  readonly offset: number;
  readonly data: Uint8Array;
  /** No more input follows. */
  readonly end: boolean;
}

/** The most input that may be on its way before the command takes it. */
const INPUT_AHEAD_BYTES_MAX = 262_144;

/**
 * A command that the user runs in a job or on a node. If the connection to it breaks, the client connects again,
 * through another daemon. The command runs on meanwhile, and no byte of its input or output is lost or comes twice.
 */
export interface UserCommand {
  /**
   * How the command ended. Rejects with `ApiError` if it cannot run or ends with its job, and with `MeshUnreachable`.
   */
  readonly exit: Promise<CommandEnd>;
  /** Takes up to 1 MiB of input. Resolves when more may come. */
  write(data: Uint8Array): Promise<void>;
  /** Ends the command's input. */
  end(): void;
  resize(size: TerminalSize): void;
  /** Ends the command with a signal, and by force after 2 seconds. */
  stop(): void;
}

export class StreamedCommand implements UserCommand {
  readonly exit: Promise<CommandEnd>;
  readonly #connection: Connection;
  readonly #place: CommandTarget;
  readonly #options: ExecOptions;
  readonly #id = randomBytes(8).toString("hex");
  readonly #offsets = { stdout: 0, stderr: 0 };
  /** Input that the command may not have taken yet. */
  readonly #ahead: Piece[] = [];
  /** Bytes of input: given by the caller, sent at least once, and confirmed by the command's node. */
  #given = 0;
  #sent = 0;
  #taken = 0;
  /** Null until `resize` is called. */
  #size: TerminalSize | null = null;
  #isStopping = false;
  #hasEnded = false;
  /** The attempt in which the command runs; 0 until that is known. */
  #attempt = 0;
  #call: ClientDuplexStream<TunnelInput, TunnelOutput> | null = null;
  #drained = Promise.withResolvers<void>();

  constructor(connection: Connection, place: CommandTarget, options: ExecOptions) {
    this.#connection = connection;
    this.#place = place;
    this.#options = options;
    this.exit = this.#run().finally(() => {
      this.#hasEnded = true;
      this.#drained.resolve();
    });
    // The command may fail before the caller waits for `exit`.
    this.exit.catch(() => undefined);
  }

  async write(data: Uint8Array): Promise<void> {
    this.#give(data, false);
    while (!this.#hasEnded && this.#given - this.#taken > INPUT_AHEAD_BYTES_MAX) await this.#drained.promise;
  }

  end(): void {
    this.#give(new Uint8Array(), true);
  }

  resize(size: TerminalSize): void {
    this.#size = size;
    this.#call?.write({ resize: size });
  }

  stop(): void {
    this.#isStopping = true;
    this.#call?.write({ stop: {} });
  }

  #give(data: Uint8Array, end: boolean): void {
    const piece = { offset: this.#given, data, end };
    this.#ahead.push(piece);
    this.#given += data.length;
    if (this.#call !== null) this.#send(this.#call, piece);
  }

  #send(call: ClientDuplexStream<TunnelInput, TunnelOutput>, input: Piece): void {
    call.write({ input });
    this.#sent = Math.max(this.#sent, input.offset + input.data.length);
  }

  async #run(): Promise<CommandEnd> {
    const connection = this.#connection;
    const signal = connection.signalWith(undefined);
    const retrying = new Retrying(connection, signal);
    for (;;) {
      const { address } = connection;
      try {
        const exit = await this.#attend(retrying, signal);
        if (exit !== null) return exit;
        throw new BrokenCall("UNAVAILABLE", "the daemon ended the stream");
      } catch (error) {
        if (!(error instanceof BrokenCall)) throw error;
        await retrying.after(address, error).catch(async (unreachable: unknown) => {
          if (!(await this.#isJobPaused())) throw unreachable;
          retrying.succeeded();
        });
      } finally {
        this.#call = null;
      }
    }
  }

  /** A command that has begun waits with its job for a lost node. */
  async #isJobPaused(): Promise<boolean> {
    if (this.#attempt === 0) return false;
    const jobId = this.#place.jobId ?? 0;
    const job = await this.#connection.unary("getJob", { jobId }).catch(() => null);
    return Boolean(job?.pause);
  }

  /** Opens one stream, which continues where the last one broke. Returns null if the stream ends before the command. */
  async #attend(retrying: Retrying, signal: AbortSignal): Promise<CommandEnd | null> {
    let call: ClientDuplexStream<TunnelInput, TunnelOutput> | undefined;
    const messages = this.#connection.stream<TunnelOutput>((api, options) => {
      call = api.tunnel(options);
      call.write(this.#opening());
      return call;
    }, signal);
    for await (const { opened, taken, data, stderr, exit } of messages) {
      if (opened && call !== undefined) {
        retrying.succeeded();
        this.#attempt = opened.attempt;
        this.#goOn(call);
      }
      if (taken !== undefined) this.#drop(taken);
      if (data) await this.#pass("stdout", data);
      if (stderr) await this.#pass("stderr", stderr);
      if (exit) return exit;
    }
    return null;
  }

  #opening(): TunnelInput {
    const { commandLine, terminal = null, keepsChildren = false, launcher = null } = this.#options;
    const command = {
      id: this.#id,
      commandLine,
      terminal,
      keepsChildren,
      launcher,
      stdoutOffset: this.#offsets.stdout,
      stderrOffset: this.#offsets.stderr,
      inputSent: this.#sent,
      inputTaken: this.#taken,
    };
    return { open: { ...this.#place, attempt: this.#attempt, command } };
  }

  /** Repeats on a new stream what may have been lost with the last one. */
  #goOn(call: ClientDuplexStream<TunnelInput, TunnelOutput>): void {
    for (const piece of this.#ahead) this.#send(call, piece);
    if (this.#size !== null) call.write({ resize: this.#size });
    if (this.#isStopping) call.write({ stop: {} });
    this.#call = call;
  }

  async #pass(stream: "stdout" | "stderr", data: Uint8Array): Promise<void> {
    this.#offsets[stream] += data.length;
    await this.#options.onOutput(stream, data);
  }

  #drop(taken: number): void {
    this.#taken = taken;
    while (this.#ahead[0] !== undefined && isTaken(this.#ahead[0], taken)) this.#ahead.shift();
    this.#drained.resolve();
    this.#drained = Promise.withResolvers();
  }
}

function isTaken({ offset, data, end }: Piece, taken: number): boolean {
  return !end && offset + data.length <= taken;
}
