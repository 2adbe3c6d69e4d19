import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, it } from "vitest";
import { serve, useProxy } from "../../runtime/http-server.fixture.ts";
import { jobId } from "../../model/ids.ts";
import type { MeshEvent } from "../../model/events/mesh-event.ts";
import { mailOf, deliver } from "./deliver.ts";

const hostile = "job 7 ($(touch x)\r\nBcc: eve@example.com\n.\n) failed: <!channel> & 'more'";
const failed: MeshEvent = {
  id: "9.0",
  at: 1_777_604_645_000,
  kind: "job.failed",
  job: jobId(7),
  text: hostile,
};
const message = { mesh: "m", events: [failed], more: 2 };

it("posts JSON, in which texts stay what they were", async () => {
  const bodies: string[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      bodies.push(body);
      response.writeHead(request.url === "/good" ? 204 : 403).end();
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await deliver("webhook", `${url}/good`, message);
  const body = JSON.parse(bodies[0] ?? "") as { readonly text: string };
  expect(body).toMatchObject({ mesh: "m", more: 2, events: [{ id: "9.0", jobId: 7, text: hostile }] });
  expect(body.text).toContain("&lt;!channel&gt; &amp; 'more'");
  await expect(deliver("webhook", `${url}/secret`, message)).rejects.toThrow(
    /^the answer was 403 Forbidden$/,
  );
  server.close();
  server.closeAllConnections();
  await expect(deliver("webhook", `${url}/secret`, message)).rejects.toThrow(/^no answer: (?!.*secret)/);
});

it("posts through the proxy", async () => {
  const hook = await serve((_, response) => response.end());
  useProxy((await serve((_, response) => response.writeHead(407).end())).url.origin);
  await expect(deliver("webhook", hook.url.href, message)).rejects.toThrow("407");
});

it("gives a command the same on its stdin, and tells what it said when it fails", async () => {
  const folder = mkdtempSync(join(tmpdir(), "gm-tell-"));
  await deliver("command", `cat >'${folder}/told'`, message);
  expect(JSON.parse(readFileSync(join(folder, "told"), "utf8"))).toMatchObject({
    events: [{ text: hostile }],
  });
  await expect(deliver("command", "echo no paper >&2; exit 3", message)).rejects.toThrow(
    "exit code 3: no paper",
  );
  rmSync(folder, { recursive: true });
});

it("writes a mail whose headers hold no text of users", () => {
  const [headers, body = ""] = mailOf("ops@example.com", message).split(/\n\n(.*)/s);
  expect(headers).toMatch(/^To: ops@example\.com\nSubject: \[gpumesh\] job\.failed\n/);
  expect(headers).not.toContain("eve");
  expect(body).toMatch(
    /^2 older events are left out.*\n2026-05-01T03:04:05Z {2}job 7 .*Bcc: eve@example\.com \. \) failed/,
  );
});
