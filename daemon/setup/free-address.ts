import { createServer } from "node:net";
import { errorMessage, hasErrorCode } from "../../runtime/errors.ts";
import { parseAddress } from "../../model/text/address.ts";
import { SetupError } from "./data-folder.ts";

const WHY: Readonly<Record<string, string>> = {
  EADDRINUSE: "another program is using that port",
  EADDRNOTAVAIL: "this machine does not have that address",
  ENOTFOUND: "that host name cannot be resolved",
  EACCES: "this user may not use that port",
};

/**
 * Throws a SetupError if a daemon could not listen on this `host:port`.
 *
 * @param next the next step for the operator, at the end of the message
 */
export async function checkAddress(advertise: string, next: string): Promise<void> {
  const address = parseAddress(advertise);
  if (address === null) throw new SetupError(`${JSON.stringify(advertise)} is not host:port; ${next}`);
  const server = createServer();
  try {
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject);
      server.listen(address, resolve);
    });
  } catch (error) {
    const code = error instanceof Error && "code" in error ? String(error.code) : "";
    const why = WHY[code] ?? errorMessage(error);
    const program = code === "EADDRINUSE" ? ` (which one: ss -ltnp 'sport = :${address.port}')` : "";
    throw new SetupError(`cannot listen on ${advertise}: ${why}${program}; ${next}`);
  } finally {
    server.close();
  }
}

/** Where to listen for an address that this machine does not have, as behind NAT; undefined if it has it. */
export async function findListenAddress(advertise: string): Promise<string | undefined> {
  const { host = "", port } = parseAddress(advertise) ?? {};
  const isForeign = await freeAddress(host).then(
    () => false,
    (error: unknown) => hasErrorCode(error, "EADDRNOTAVAIL"),
  );
  return isForeign ? `${host.includes(":") ? "[::]" : "0.0.0.0"}:${port}` : undefined;
}

/** The host with a TCP port on which nothing listens now. */
export function freeAddress(host: string): Promise<string> {
  return new Promise((resolveAddress, reject) => {
    const server = createServer();
    server.once("error", reject);
    server.listen({ host, port: 0 }, () => {
      const address = server.address();
      const port = typeof address === "object" && address !== null ? address.port : 0;
      server.close(() => resolveAddress(`${host}:${port}`));
    });
  });
}
