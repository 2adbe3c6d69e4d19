import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { PassThrough, type Duplex } from "node:stream";
import type { Connection, ServerChannel, SocketBindInfo, TcpipBindInfo } from "ssh2";
import { errorMessage } from "../../../runtime/errors.ts";
import { quoteWord } from "../../../launch/shell.ts";
import { note, type Cli } from "../../cli.ts";
import type { UserCommand } from "../../client/user-command.ts";
import { inputOf } from "../job/exec-session.ts";
import { outputTo, pythonLine, type Exec } from "./channel.ts";

const RELAY = pythonLine(
  readFileSync(new URL("./relay.py", import.meta.url), "utf8"),
  "gpumesh: this forwarding needs Python in the job; only -L and -D to its own ports work without",
);
const LOOPBACK = "127.0.0.1";

interface Job {
  readonly exec: Exec;
  readonly connectPort: (port: number, channel: Duplex) => Promise<unknown>;
}

/** Serves ssh's -L, -D and -R, for ports and socket files. The cause of a failure goes to ssh's stderr. */
export class Forwarding {
  readonly #cli: Cli;
  readonly #client: Connection;
  readonly #job: Job;
  /** By their addresses. */
  readonly #listeners = new Map<string, UserCommand>();
  #ready: Promise<unknown> = Promise.resolve();

  constructor(cli: Cli, client: Connection, job: Job) {
    this.#cli = cli;
    this.#client = client;
    this.#job = job;
  }

  /** Resolves when each -R so far listens or has failed. ssh does not wait for that before it starts a command. */
  get ready(): Promise<unknown> {
    return this.#ready;
  }

  serve(): void {
    this.#client.on("tcpip", (accept, _, { destIP, destPort }) => {
      if (["localhost", LOOPBACK, "::1"].includes(destIP))
        this.#job.connectPort(destPort, accept()).catch(this.#report);
      else void this.#connect([destIP, String(destPort)], accept());
    });
    this.#client.on(
      "openssh.streamlocal",
      (accept, _, { socketPath }) => void this.#connect([socketPath], accept()),
    );
    // ssh2 passes neither function if the client wants no reply.
    this.#client.on(
      "request",
      (
        accept: ((port?: number) => void) | undefined,
        reject: (() => void) | undefined,
        name: string,
        bind: TcpipBindInfo | SocketBindInfo,
      ) => {
        if (!name.startsWith("cancel-")) return void this.#listen(bind, accept).then(reject);
        this.#listeners.get(addressOf(bind).join(":"))?.stop();
        accept?.();
      },
    );
  }

  /** Resolves when the listener has ended, or could not begin. */
  async #listen(asked: TcpipBindInfo | SocketBindInfo, accept?: (port: number) => void): Promise<void> {
    const { command, lines } = this.#relay(["listen", ...addressOf(asked)]);
    const settled = Promise.withResolvers<unknown>();
    this.#ready = this.#ready.then(() => settled.promise);
    command.exit.then(settled.resolve, settled.resolve);
    let bound: typeof asked | null = null;
    for await (const line of lines) {
      // ssh itself says why it refuses a connection. The caller in the job then gets an end of file.
      const take = (error: Error | undefined, channel: ServerChannel): void =>
        error ? this.#relay(["connect", line]).command.end() : void this.#connect([line], channel);
      if (bound === null) {
        bound = "socketPath" in asked ? asked : { ...asked, bindPort: Number(line) };
        this.#listeners.set(addressOf(bound).join(":"), command);
        accept?.(Number(line));
        settled.resolve(null);
      } else if ("socketPath" in bound) this.#client.openssh_forwardOutStreamLocal(bound.socketPath, take);
      else this.#client.forwardOut(bound.bindAddr, bound.bindPort, LOOPBACK, 0, take);
    }
  }

  async #connect(address: readonly string[], channel: ServerChannel): Promise<void> {
    const { command, lines } = this.#relay(["connect", ...address]);
    const closed = new AbortController();
    const write = outputTo({ stdout: channel, stderr: channel }, closed.signal);
    channel.on("error", () => undefined).on("close", () => closed.abort());
    channel.pipe(inputOf(command));
    for await (const line of lines) {
      if (line === "") channel.eof();
      // As with SIGPIPE. To stop it at the close would lose the input that is still on its way.
      else if (closed.signal.aborted) command.stop();
      else await write("stdout", Buffer.from(line, "base64"));
    }
    channel.end();
  }

  #relay(words: readonly string[]): { readonly command: UserCommand; readonly lines: AsyncIterable<string> } {
    const stdout = new PassThrough();
    const command = this.#job.exec({
      commandLine: `${RELAY} ${words.map(quoteWord).join(" ")}`,
      onOutput: outputTo({ stdout, stderr: this.#cli.stderr }, new AbortController().signal),
    });
    void command.exit.catch(this.#report).then(() => stdout.end());
    return { command, lines: createInterface(stdout) };
  }

  readonly #report = (error: unknown): void => note(this.#cli, `gpumesh: ${errorMessage(error)}`);
}

/** A port is opened on loopback only, as by sshd's default of GatewayPorts. */
function addressOf(bind: TcpipBindInfo | SocketBindInfo): readonly string[] {
  return "socketPath" in bind ? [bind.socketPath] : [LOOPBACK, String(bind.bindPort)];
}
