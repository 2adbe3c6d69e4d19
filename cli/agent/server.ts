import { once } from "node:events";
import { renameSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { fileVersion, type AgentAddress } from "./address.ts";
import { ConnectionPool } from "./connection-pool.ts";
import { ContextCache } from "./context-cache.ts";
import { send } from "./protocol.ts";
import { serveFront } from "./session.ts";
import { Throttle } from "./throttle.ts";

export const IDLE_MS_MAX = 60_000;
const CHECK_EVERY_MS = 500;

/**
 * Accepts commands until none has come for a minute, the program is outdated, the socket is removed or replaced, or the
 * returned function is called. Commands that have begun run to their end.
 */
export async function serveCommands(
  { socketPath, identity }: AgentAddress,
  isOutdated: () => boolean,
): Promise<() => void> {
  const shared = {
    connections: new ConnectionPool(),
    contexts: new ContextCache(),
    throttle: new Throttle(),
  };
  let lastCommandAt = performance.now();
  const server = createServer((socket) => {
    if (isOutdated()) return void socket.destroy();
    lastCommandAt = performance.now();
    serveFront(socket, shared);
    send(socket, { kind: "hello", identity });
  });
  // The rename replaces a stale socket in one step. Of two agents that start at once, the later one stays.
  const draft = `${socketPath}.${process.pid}`;
  await once(server.listen(draft), "listening");
  renameSync(draft, socketPath);
  const version = fileVersion(socketPath);
  const ownsSocket = (): boolean => fileVersion(socketPath) === version;
  const timer = setInterval(() => {
    if (performance.now() - lastCommandAt >= IDLE_MS_MAX || !ownsSocket() || isOutdated()) stop();
  }, CHECK_EVERY_MS);

  function stop(): void {
    clearInterval(timer);
    if (ownsSocket()) rmSync(socketPath, { force: true });
    server.close(() => shared.connections.close());
  }
  return stop;
}
