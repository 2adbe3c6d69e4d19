import { afterEach, expect, it, vi } from "vitest";
import { until } from "../../executor/testing/process-executor-harness.ts";
import { cleanUp, jobSpec } from "../testing/agent.fixture.ts";
import { nodeWith } from "../testing/part.fixture.ts";
import { STARTUP_SECONDS_MAX } from "./image-startup.ts";

afterEach(() => void vi.useRealTimers());
afterEach(cleanUp);

it("refuses a job whose entry point does not end", async () => {
  const spec = { ...jobSpec(1), container: { image: "server", entrypoint: true as const } };
  const { part, executor, clock } = await nodeWith({ entry: { spec } });
  const image = { environment: {}, entrypoint: ["serve"], workingDirectory: "/" };
  vi.spyOn(executor, "openContainer").mockResolvedValue(image);
  const wait = vi.spyOn(executor, "wait");
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const prepared = part.prepare();
  await until(() => wait.mock.calls.length > 0);
  vi.advanceTimersByTime(STARTUP_SECONDS_MAX * 1_000);
  vi.useRealTimers();
  await clock.advance(1_000);
  await prepared;
  expect(part.report()).toMatchObject({
    kind: "refused",
    reason: expect.stringContaining("took more than 300 s"),
  });
});
