import type { Socket } from "node:net";
import { Writable } from "node:stream";
import { NeedsOwnProcess, type Cli } from "../cli.ts";
import { runCli } from "../program.ts";
import type { ConnectionPool } from "./connection-pool.ts";
import type { ContextCache } from "./context-cache.ts";
import { receive, send, type CommandRequest, type Outcome } from "./protocol.ts";
import type { Throttle } from "./throttle.ts";

/** A hand-over comes before any output of a job, so the first writes to stderr hold all its notes. */
const NOTES_KEPT_MAX = 64;

interface Shared {
  readonly connections: ConnectionPool;
  readonly contexts: ContextCache;
  readonly throttle: Throttle;
}

/** Runs the command of one front. If the front goes away, its calls end and its job continues, as without an agent. */
export function serveFront(socket: Socket, { connections, contexts, throttle }: Shared): void {
  const gone = new AbortController();
  const interruptHandlers = new Set<() => void>();
  const shownNotes: string[] = [];
  let endTurn: (() => void) | undefined;
  socket.once("close", () => gone.abort());
  receive(socket, (message) => {
    if (message.kind === "interrupt") for (const handler of interruptHandlers) handler();
    if (message.kind === "run")
      run(message).then(
        (outcome) => send(socket, outcome),
        () => socket.destroy(),
      );
  });

  async function run({ argv, cwd, environment, stdin, columns }: CommandRequest): Promise<Outcome> {
    endTurn = await throttle.enter();
    const cli: Cli = {
      cwd,
      environment,
      get stdin(): never {
        throw new NeedsOwnProcess();
      },
      surveyStdin: () => stdin,
      stdout: Object.assign(output("stdout"), { columns: columns.stdout }),
      stderr: Object.assign(output("stderr"), { columns: columns.stderr }),
      onInterrupt,
      agent: {
        readContext: (folder) => contexts.read(folder),
        connection: {
          signal: gone.signal,
          openLine: (address, context) => connections.borrow(address, context),
        },
      },
    };
    try {
      return { kind: "exit", code: await runCli(cli, argv) };
    } catch (error) {
      if (error instanceof NeedsOwnProcess) return { kind: "handOver", shownNotes };
      throw error;
    } finally {
      endTurn();
      await Promise.all(
        [cli.stdout, cli.stderr].map((stream) => new Promise((done) => stream.write("", done))),
      );
    }
  }

  function output(kind: "stdout" | "stderr"): Writable {
    return new Writable({
      // Data that queued here would be overtaken by that of the other stream.
      highWaterMark: 0,
      write(data: Buffer, _, done) {
        if (data.length === 0) return done();
        // A command that prints has made its first calls.
        endTurn?.();
        if (kind === "stderr" && shownNotes.length < NOTES_KEPT_MAX) shownNotes.push(data.toString());
        const message = { kind, base64: data.toString("base64") };
        if (socket.writableNeedDrain) return send(socket, message, done);
        send(socket, message);
        done();
      },
    });
  }

  function onInterrupt(handler: () => void): () => void {
    if (interruptHandlers.size === 0) send(socket, { kind: "trap", isOn: true });
    interruptHandlers.add(handler);
    return () => {
      interruptHandlers.delete(handler);
      if (interruptHandlers.size === 0) send(socket, { kind: "trap", isOn: false });
    };
  }
}
