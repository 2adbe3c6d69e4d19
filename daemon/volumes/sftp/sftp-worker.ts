import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { messagesOn, RESUME_MS_MAX, SftpSession } from "./session.ts";

const FIRST_CONNECTION_MS_MAX = 30_000;

export interface SftpServer {
  /** The folder and the name of the socket at which daemons attach connections. */
  readonly sockets: string;
  readonly session: string;
  /** Noted beside the socket as the empty file SESSION.JOB, for later daemons. */
  readonly job: number;
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
}

/** The calls of the SFTP process. It outlives its daemon for as long as it has sessions. */
export const calls = {
  ping: () => undefined,

  /** Listens before it first waits, and resolves when the session is over. */
  serve: async ({ sockets, session: name, job, argv: [command = "", ...words], cwd, env }: SftpServer) => {
    // A socket's path has at most 107 bytes (unix(7)).
    process.chdir(sockets);
    const server = spawn(command, words, { cwd, env, stdio: ["pipe", "pipe", "ignore"] });
    const session = new SftpSession(server);
    const expireIn = (ms: number): NodeJS.Timeout => setTimeout(() => server.kill(), ms);
    let expiry = expireIn(FIRST_CONNECTION_MS_MAX);
    let attached: Socket | undefined;
    const listener = createServer((socket) => {
      clearTimeout(expiry);
      attached?.destroy();
      attached = socket.on("close", () => {
        if (attached === socket) expiry = expireIn(session.isResumable ? RESUME_MS_MAX : 0);
      });
      session.attach(messagesOn(socket));
    }).listen({ path: name });
    try {
      if (job > 0) writeFileSync(`${name}.${job}`, "");
      await Promise.race([once(server, "exit"), once(listener, "close")]);
    } finally {
      server.kill();
      listener.close();
      rmSync(`${name}.${job}`, { force: true });
      attached?.destroy();
    }
  },
};
