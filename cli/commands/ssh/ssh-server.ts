import { generateKeyPairSync } from "node:crypto";
import { addAbortListener } from "node:events";
import { readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { duplexPair } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import ssh2, { type Connection, type ServerChannel, type Session } from "ssh2";
import { errorMessage } from "../../../runtime/errors.ts";
import { quoteWord } from "../../../scheduler/launch/shell.ts";
import { note, type Cli } from "../../cli.ts";
import type { Mesh } from "../../client/client.ts";
import type { CommandOptions, UserCommand } from "../../client/user-command.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { A_SHELL, inputOf } from "../job/exec-session.ts";

/** As ssh exits when the connection fails. */
const EXIT_BROKEN = 255;
const HANG_UP_MS_MAX = 3_000;

/** Images rarely have OpenSSH, and mostly have Python. */
const SFTP = `for server in /usr/lib/openssh /usr/libexec/openssh /usr/lib/ssh; do [ ! -x $server/sftp-server ] || exec $server/sftp-server; done
python=$(command -v python3 || command -v python) || { echo "the job has neither sftp-server nor Python: copy with ssh and tar" >&2; exit 127; }
exec "$python" -I -c ${quoteWord(readFileSync(new URL("./sftp-server.py", import.meta.url), "utf8"))}`;

type Exec = (options: CommandOptions) => UserCommand;

/**
 * Speaks ssh on stdin and stdout. Each session is a `job exec`, and each forwarded connection a `job forward`, so the
 * mesh decides who may connect. Rejects before the handshake if it does not allow a command in the job.
 */
export async function serveSsh(cli: Cli, mesh: Mesh, jobId: number): Promise<void> {
  const running = new Set<UserCommand>();
  const exec: Exec = (options) => {
    const command = mesh.exec(jobId, options);
    running.add(command);
    void Promise.allSettled([command.exit]).then(() => running.delete(command));
    return command;
  };
  // This command also shows a detached shell that it has a connection.
  const admitted = Promise.withResolvers<void>();
  const presence = exec({ commandLine: "echo; read -r _", onOutput: async () => admitted.resolve() });
  const lost = presence.exit.then(({ reason }) =>
    Promise.reject(new CliError(reason || `job ${jobId} has ended`, EXIT.failed)),
  );
  await Promise.race([admitted.promise, lost]);

  const closed = Promise.withResolvers<void>();
  const key = generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey.export({
    type: "sec1",
    format: "pem",
  });
  // Without its native part, ssh2 has ssh's favourite, ChaCha20-Poly1305, only in slow WebAssembly.
  const server = new ssh2.Server(
    { hostKeys: [key], algorithms: { cipher: ["aes128-gcm@openssh.com", "aes128-ctr"] } },
    (client) => {
      client.on("authentication", (context) => context.accept());
      client.on("session", (accept) => serveSession(accept(), exec));
      client.on("error", () => closed.resolve()).on("close", () => closed.resolve());
      forwardPorts(cli, client, mesh, jobId);
    },
  );
  const [stdio, socket] = duplexPair();
  cli.stdin.on("end", closed.resolve).pipe(stdio).pipe(cli.stdout, { end: false });
  server.injectSocket(socket as Socket);
  // ssh sends this to its proxy when it exits.
  process.on("SIGHUP", () => closed.resolve());
  try {
    await Promise.race([closed.promise, lost]);
  } finally {
    for (const command of running) command.stop();
    await Promise.race([
      Promise.allSettled([...running].map(({ exit }) => exit)),
      sleep(HANG_UP_MS_MAX, null, { ref: false }),
    ]);
    cli.stdin.destroy();
  }
}

function serveSession(session: Session, exec: Exec): void {
  let terminal: CommandOptions["terminal"];
  let command: UserCommand | undefined;
  const start = async (channel: ServerChannel, commandLine: string): Promise<void> => {
    const closed = new AbortController();
    const onOutput: CommandOptions["onOutput"] = (stream, data) =>
      new Promise((resolve) => {
        const listener = addAbortListener(closed.signal, () => resolve());
        (stream === "stdout" ? channel : channel.stderr).write(data, () =>
          resolve(listener[Symbol.dispose]()),
        );
      });
    const started = (command = exec({
      commandLine,
      keepsChildren: true,
      onOutput,
      ...(terminal && { terminal }),
    }));
    channel.on("error", () => undefined).pipe(inputOf(started));
    session.on("close", () => (closed.abort(), started.stop()));
    const { code, reason } = await started.exit.catch((error: unknown) => ({
      code: EXIT_BROKEN,
      reason: errorMessage(error),
    }));
    if (reason !== "") await onOutput("stderr", Buffer.from(`gpumesh: ${reason}\r\n`));
    channel.exit(code);
    channel.end();
  };
  // ssh2 passes no `accept` if the client wants no reply.
  session.on("pty", (accept: (() => void) | undefined, _, info) => {
    terminal = { rows: info.rows, columns: info.cols, type: info.term || "dumb" };
    accept?.();
  });
  session.on("window-change", (_accept, _reject, { rows, cols }) => command?.resize({ rows, columns: cols }));
  session.on("shell", (accept) => void start(accept(), `exec ${A_SHELL}`));
  session.on(
    "exec",
    (accept, _, { command: line }) => void start(accept(), `exec ${A_SHELL} -c ${quoteWord(line)}`),
  );
  session.on(
    "subsystem",
    (accept, reject, { name }) => void (name === "sftp" ? start(accept(), SFTP) : reject()),
  );
}

function forwardPorts(cli: Cli, client: Connection, mesh: Mesh, jobId: number): void {
  client.on("tcpip", (accept, reject, { destIP, destPort }) => {
    if (!["localhost", "127.0.0.1", "::1"].includes(destIP)) return reject();
    mesh
      .connectPort(jobId, destPort, accept())
      .catch((error: unknown) => note(cli, `gpumesh: ${errorMessage(error)}`));
  });
}
