import { once } from "node:events";
import { connect, type Socket } from "node:net";

/**
 * Connects to a TCP port of this machine, whether the server listens on a loopback address or only on `host`. Rejects
 * with a one-line message for the user.
 */
export async function connectToPort(port: number, host: string | undefined): Promise<Socket> {
  for (const candidate of ["127.0.0.1", "::1", ...(host === undefined ? [] : [host])]) {
    const socket = connect({ host: candidate, port });
    try {
      await once(socket, "connect");
      return socket;
    } catch {
      socket.destroy();
    }
  }
  throw nothingListens(port);
}

export function nothingListens(port: number): Error {
  return new Error(
    `nothing listens on port ${port} on the job's node: start the server in the job, or give the port that the server uses`,
  );
}
