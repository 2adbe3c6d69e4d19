import { fork } from "node:child_process";
import { once } from "node:events";
import { closeSync, fdatasyncSync, writeSync, openSync, readdirSync, readSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { connect, createServer, type TlsOptions, type TLSSocket } from "node:tls";

/**
 * Sends the files of a folder to a child process over one mutual TLS stream, with the cipher and the fixed buffers of
 * a transfer. `cpuMs` is that of the busier side.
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
  const reported = once(fork(import.meta.filename, [to ?? "", JSON.stringify(options)]), "message");
  const [socket] = (await once(server, "secureConnection")) as [TLSSocket];
  const [begunAt, before, buffer] = [performance.now(), ownCpuMs(), Buffer.alloc(262_144)];
  for (const name of readdirSync(folder)) {
    const file = openSync(join(folder, name), "r");
    for (let bytes; (bytes = readSync(file, buffer)) > 0;) {
      const piece = buffer.subarray(0, bytes);
      await new Promise((resolve) => socket.write(piece, resolve));
    }
    closeSync(file);
  }
  socket.resume().end();
  const [receiverMs] = (await reported) as [number];
  server.close();
  return { ms: performance.now() - begunAt, cpuMs: Math.max(receiverMs, ownCpuMs() - before) };
}

export function ownCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

if (import.meta.main) {
  const [to = "", given = ""] = process.argv.slice(2);
  const [file, buffer] = [to === "" ? null : openSync(to, "w"), Buffer.alloc(65_536)];
  const callback = (bytes: number): void => void (file !== null && writeSync(file, buffer, 0, bytes));
  const options = { ...(JSON.parse(given) as object), onread: { buffer, callback } };
  const socket = connect({
    ...options,
    ciphers: "TLS_AES_128_GCM_SHA256",
    checkServerIdentity: () => undefined,
  });
  const before = ownCpuMs();
  await once(socket, "close");
  if (file !== null) fdatasyncSync(file);
  process.send?.(ownCpuMs() - before);
}
