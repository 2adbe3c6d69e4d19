import { expect, it } from "vitest";
import { httpRequest } from "./http-request.ts";
import { serve, useProxy } from "./http-server.fixture.ts";
import { proxyVariables } from "./proxy-variables.ts";

const timeoutMs = 60_000;

it.each([
  ["proxy", "localhost", "proxy"],
  ["proxy", "localhost, 127.0.0.2", "server"],
  ["proxy", "*", "server"],
  ["direct", "localhost", "server"],
] as const)("the route %s with no_proxy=%s reaches the %s", async (route, exempt, text) => {
  const { url } = await serve((_, response) => response.end("server"));
  const proxy = await serve((_, response) => response.end("proxy"));
  useProxy(proxy.url.host, exempt);
  expect(await httpRequest(url, { route, timeoutMs })).toMatchObject({ status: 200, text });
});

it("reports a proxy's refusal without its password", async () => {
  const { url, server } = await serve(() => {});
  server.on("connect", (_, socket) => socket.end("HTTP/1.1 407 Log in\r\n\r\n"));
  useProxy(`http://user:secret@${url.host}`);
  const reply = httpRequest(new URL(`https://${url.host}/secret`), { route: "proxy", timeoutMs });
  await expect(reply).rejects.toThrow(/^(?!.*secret).*407 Log in/);
});

it("times out on a silent proxy, and on a reply that never ends", async () => {
  const { url, server } = await serve((_, response) => response.write("half"));
  server.on("connect", (_, socket) => socket.on("end", () => socket.destroy()).resume());
  useProxy(url.origin);
  for (const target of [url, new URL(`https://${url.host}`)])
    await expect(httpRequest(target, { route: "proxy", timeoutMs: 100 })).rejects.toThrow("timed out");
});

it("follows no redirect, and cuts an endless reply", async () => {
  const { url } = await serve((_, response) =>
    response.writeHead(302, { location: "/" }).write("x".repeat(2e6)),
  );
  const { status, text } = await httpRequest(url, { route: "direct", timeoutMs });
  expect([status, text.length]).toEqual([302, 1e6]);
});

it("tells programs to keep metadata services away from the proxy", () => {
  expect(proxyVariables({ NO_PROXY: ".lab" })).toEqual({});
  const variables = proxyVariables({ HTTPS_PROXY: "proxy:3128", NO_PROXY: ".lab" });
  expect(variables["https_proxy"]).toBe("http://proxy:3128");
  expect(variables["NO_PROXY"]).toMatch(/^\.lab,localhost,.*,metadata\.google\.internal$/);
});
