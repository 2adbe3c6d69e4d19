import { fork } from "node:child_process";
import { once } from "node:events";
import { createWriteStream, openSync, readdirSync, readSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { finished, pipeline } from "node:stream/promises";
import { connect, createServer, type TlsOptions, type TLSSocket } from "node:tls";

/**
 * Has a child process send the files of a folder over one mutual TLS stream. `cpuMs` is that of the busier side.
 *
 * @param to a file that gets the bytes, and is synced; null drops them
 */
export async function plainStream(
  credentials: Pick<TlsOptions, "ca" | "cert" | "key">,
  folder: string,
  to: string | null,
): Promise<{ readonly ms: number; readonly cpuMs: number }> {
  const server = createServer({ ...credentials, requestCert: true }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const options = { ...credentials, host: "127.0.0.1", port: (server.address() as AddressInfo).port };
  const reported = once(fork(import.meta.filename, [folder, JSON.stringify(options)]), "message");
  const [socket] = (await once(server, "secureConnection")) as [TLSSocket];
  const [begunAt, before] = [performance.now(), ownCpuMs()];
  await (to === null
    ? finished(socket.resume())
    : pipeline(socket, createWriteStream(to, { flush: true, highWaterMark: 1 << 22 })));
  const [ms, receiverMs] = [performance.now() - begunAt, ownCpuMs() - before];
  server.close();
  return { ms, cpuMs: Math.max(receiverMs, (await reported)[0] as number) };
}

export function ownCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

if (import.meta.main) {
  const [folder = "", options = ""] = process.argv.slice(2);
  const socket = connect({
    ...(JSON.parse(options) as object),
    checkServerIdentity: () => undefined,
  }).resume();
  await once(socket, "secureConnect");
  const [before, buffer] = [ownCpuMs(), Buffer.alloc(262_144)];
  for (const name of readdirSync(folder))
    for (let bytes, file = openSync(join(folder, name), "r"); (bytes = readSync(file, buffer)) > 0;) {
      const piece = buffer.subarray(0, bytes);
      await new Promise((resolve) => socket.write(piece, resolve));
    }
  socket.end();
  process.send?.(ownCpuMs() - before);
}
