import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { TestBench } from "../cli.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

const event = (id: string, text: string) => ({ id, atMs: 1_777_604_645_000, kind: "job.failed", text });

it("gpumesh events passes on what was asked, and prints texts as text", async () => {
  const asked: object[] = [];
  await bench.serve({
    ListEvents: ({ request }, reply) => {
      asked.push(request);
      reply(null, { events: [event("7.0", "job 12 (\u001B[2J) failed")], newest: "7.0" });
    },
  });
  const ran = await bench.run(["events", "--job", "12", "--node", "n1", "--since", "2026-05-01"]);
  expect(ran).toMatchObject({ exitCode: 0, stderr: "" });
  expect(ran.stdout).toBe("TIME                  EVENT\n2026-05-01T03:04:05Z  job 12 (\\x1b[2J) failed\n");
  expect(asked).toMatchObject([{ jobId: 12, node: "n1", sinceMs: Date.UTC(2026, 4, 1), limit: 100 }]);
});

it("gpumesh events -f asks for what came after the newest event, until Ctrl-C", async () => {
  await bench.serve({
    ListEvents: ({ request: { after } }, reply) => {
      const next = `${Number(after) + 1}.0`;
      reply(null, { events: [event(next, `after ${after || "the start"}`)], newest: next });
    },
  });
  const run = bench.start(["events", "-f"]);
  await vi.waitFor(() => expect(run.stdout()).toContain("after 1.0\n"));
  run.interrupt();
  expect(await run.exitCode).toBe(0);
  expect(run.stdout()).toMatch(/^\S+ {2}after the start\n\S+ {2}after 1\.0\n/);
});
