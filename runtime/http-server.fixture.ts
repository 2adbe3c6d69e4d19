import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { onTestFinished, vi } from "vitest";

/** A server until the end of the test. Its loopback address is not exempt from proxies. */
export async function serve(
  answer: RequestListener,
): Promise<{ readonly url: URL; readonly server: Server }> {
  const server = createServer(answer).listen(0, "127.0.0.2");
  // After CONNECT, the server no longer handles the reset of a connection.
  server.on("connection", (socket) => socket.on("error", () => socket.destroy()));
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  return { server, url: new URL(`http://127.0.0.2:${(server.address() as AddressInfo).port}`) };
}

/** Sets the proxy variables until the end of the test. */
export function useProxy(proxy: string, exempt = "127.0.0.1"): void {
  for (const [name, value] of Object.entries({ http_proxy: proxy, https_proxy: proxy, no_proxy: exempt })) {
    const before = process.env[name];
    vi.stubEnv(name, value);
    onTestFinished(() => void vi.stubEnv(name, before));
  }
}
