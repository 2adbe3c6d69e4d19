import { readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { duplexPair } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import ssh2, { type ServerChannel, type Session } from "ssh2";
import { errorMessage } from "../../../runtime/errors.ts";
import { quoteWord } from "../../../launch/shell.ts";
import { note, type Cli } from "../../cli.ts";
import type { Mesh } from "../../client/client.ts";
import type { CommandOptions, UserCommand } from "../../client/user-command.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { A_SHELL, inputOf } from "../job/exec-session.ts";
import { outputTo, pythonLine, type Exec } from "./channel.ts";
import { Forwarding } from "./forwarding.ts";
import { scpMeansHome } from "./scp-path.ts";

/** As ssh exits when the connection fails. */
const EXIT_BROKEN = 255;
const HANG_UP_MS_MAX = 3_000;
/** A command is one packet, and ssh2 has a fixed limit: MAX_PACKET_SIZE in lib/protocol/crypto.js. */
const TOO_LONG =
  "an ssh command or variable can have at most 34 kB. Send it as a script: ssh JOB.gpumesh sh <script.sh";

/** Images rarely have OpenSSH, and mostly have Python. */
const SFTP = `for server in /usr/lib/openssh /usr/libexec/openssh /usr/lib/ssh; do [ ! -x $server/sftp-server ] || exec $server/sftp-server; done
${pythonLine(readFileSync(new URL("./sftp-server.py", import.meta.url), "utf8"), "the job has neither sftp-server nor Python: copy with ssh and tar")}`;
/** Without its native part, ssh2 has ssh's favourite, ChaCha20-Poly1305, only in slow WebAssembly. */
const CIPHERS = ["aes128-gcm@openssh.com", "aes256-gcm@openssh.com", "aes128-ctr", "aes256-ctr"] as const;

/**
 * Speaks ssh on stdin and stdout. Each session and forwarding is a `job exec` or a `job forward`, so the
 * mesh decides who may connect. Rejects before the handshake if it does not allow a command in the job.
 */
export async function serveSsh(
  cli: Cli,
  mesh: Mesh,
  jobId: number,
  { host, key }: { readonly host: string; readonly key: string },
): Promise<void> {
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
  const sftpLine = (): Promise<string> =>
    scpMeansHome(host).then(
      (isHome) => (isHome ? `cd || exit\n${SFTP}` : SFTP),
      () => (
        note(cli, "gpumesh: ps does not work here, so scp takes ~ for the job's folder; scp -O does not"),
        SFTP
      ),
    );
  const server = new ssh2.Server({ hostKeys: [key], algorithms: { cipher: [...CIPHERS] } }, (client) => {
    const forwarding = new Forwarding(cli, client, {
      exec,
      connectPort: (port, channel) => mesh.connectPort(jobId, port, channel),
    });
    forwarding.serve();
    client.on("authentication", (context) => context.accept());
    client.on("session", (accept) => serveSession(accept(), exec, sftpLine, forwarding));
    client.on("error", ({ message }) => {
      note(
        cli,
        `gpumesh: ${message === "Bad packet length" ? TOO_LONG : `the ssh connection failed: ${message}`}`,
      );
      closed.resolve();
    });
    client.on("close", () => closed.resolve());
  });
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
    // Until then ssh2's keep-alive timer holds this process, and ssh waits for it.
    socket.destroy();
    cli.stdin.destroy();
  }
}

function serveSession(
  session: Session,
  exec: Exec,
  sftpLine: () => Promise<string>,
  forwarding: Forwarding,
): void {
  let terminal: CommandOptions["terminal"];
  let command: UserCommand | undefined;
  const prelude = [`export SHELL=${A_SHELL} LANG="\${LANG:-C.UTF-8}"`];
  const closed = new AbortController();
  session.on("close", () => (closed.abort(), command?.stop()));
  const start = async (channel: ServerChannel, line: string | Promise<string>): Promise<void> => {
    const onOutput = outputTo({ stdout: channel, stderr: channel.stderr }, closed.signal);
    await forwarding.ready;
    const commandLine = [...prelude, await line].join("\n");
    command = exec({ commandLine, keepsChildren: true, onOutput, ...(terminal && { terminal }) });
    channel.on("error", () => undefined).pipe(inputOf(command));
    const { code, reason } = await command.exit.catch((error: unknown) => ({
      code: EXIT_BROKEN,
      reason: errorMessage(error),
    }));
    if (reason !== "") await onOutput("stderr", Buffer.from(`gpumesh: ${reason}\r\n`));
    channel.exit(code);
    channel.end();
  };
  const refuse = (why: string) => (_: unknown, reject: Reply) => {
    prelude.push(`echo ${quoteWord(`gpumesh: ${why}`)} >&2`);
    reject?.();
  };
  session.on(
    "auth-agent",
    refuse("ssh -A does not work with jobs: forward the agent's socket with -R, or add -a"),
  );
  session.on("x11", refuse("ssh -X does not work with jobs: forward the display with -R, or add -x"));
  session.on("env", (accept: Reply, reject: Reply, { key, val }) => {
    if (!/^[A-Za-z_]\w*$/.test(key)) return reject?.();
    prelude.push(`export ${key}=${quoteWord(val)}`);
    accept?.();
  });
  session.on("pty", (accept: Reply, _, info) => {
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
    (accept, reject, { name }) => void (name === "sftp" ? start(accept(), sftpLine()) : reject()),
  );
}

/** ssh2 passes none if the client wants no reply. */
type Reply = (() => void) | undefined;
