import { expect, it, onTestFinished } from "vitest";
import { serve, useProxy } from "../../../runtime/http-server.fixture.ts";
import { NoticeWatch } from "./notice-watch.ts";

it("asks the metadata service past the proxy, and counts with the node's notice duration", async () => {
  const { url } = await serve((request, response) =>
    response.end(request.url?.endsWith("/preempted") === true ? "TRUE" : "NONE"),
  );
  useProxy((await serve((_, response) => response.writeHead(502).end())).url.origin);
  const { promise: changed, resolve: onChange } = Promise.withResolvers<void>();
  const before = Date.now();
  const watch = new NoticeWatch({
    cloud: "gcp",
    url: url.origin,
    hasGpus: true,
    evictionNoticeMs: 120_000,
    onChange,
    log: () => {},
  });
  onTestFinished(() => watch.stop());
  await changed;
  expect(watch.faults()[0]?.notice?.endsAt).toBeGreaterThanOrEqual(before + 120_000);
});
