import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "../../cli.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

it("gpumesh pool plan lists the machines with their price, and sends a job file along", async () => {
  const asked: unknown[] = [];
  await bench.serve({
    PlanPool: ({ request }, reply) => {
      asked.push(request.job?.jobFile);
      const machines = [
        { name: "", spot: true, action: "order", atMs: 0, reason: "job 7 needs it" },
        { name: "gpus-1f3c-2", action: "delete", atMs: 1_800_000_000_000, reason: "no job needs it" },
        { name: "gpus-1f3c-1", action: "delete", reason: "it did not join" },
      ];
      reply(null, { machines, trouble: "", unserved: [9, 0], pricePerHour: 0.15, costPerHour: 0.2 });
    },
  });
  const file = join(bench.folder, "job.yaml");
  await writeFile(file, "pool: gpus\n");
  const planned = await bench.run(["pool", "plan", "gpus", "-f", file]);
  expect(planned).toMatchObject({ exitCode: 0, stderr: "" });
  expect(planned.stdout).toMatch(/order +- +spot +job 7 needs it\n/);
  expect(planned.stdout).toMatch(/delete at 2027-\S+ +gpus-1f3c-2 +dedicated +no job needs it\n/);
  expect(planned.stdout).toContain("pool gpus has 2 machines, and would have 2, for 0.2 per hour\n");
  expect(planned.stdout).toContain(
    "job 9 gets no machine. To see why: gpumesh job why 9\nthis job gets no machine",
  );
  await bench.run(["pool", "plan", "gpus"]);
  expect(asked).toEqual(["pool: gpus\n", undefined]);
});

it("gpumesh pool drain and resume name a node that keeps its own drain", async () => {
  const nodes = [{ name: "n1", jobs: [7], drain: { reason: "bad riser" } }, { name: "n2" }];
  const answer = { nodes, remarks: ["n1 keeps its own drain"] };
  await bench.serve({
    DrainNodes: (_, reply) => reply(null, answer),
    ResumeNodes: (_, reply) => reply(null, answer),
    GetStorage: (_, reply) => reply(null, {}),
  });
  const drained = await bench.run(["pool", "drain", "gpus", "--move"]);
  const resumed = await bench.run(["pool", "resume", "gpus"]);
  expect(drained.stdout).toContain("job 7 finishes there");
  expect(resumed.stdout).toContain("still drained: 1 of its 2 nodes");
  for (const { stderr } of [drained, resumed]) expect(stderr).toContain("n1 keeps its own drain");
});

it("gpumesh pool drain and resume concern all nodes of the pool", async () => {
  const asked: unknown[] = [];
  await bench.serve({
    DrainNodes: ({ request }, reply) => {
      asked.push(request);
      reply(null, { nodes: [] });
    },
    ResumeNodes: ({ request }, reply) => {
      asked.push(request);
      reply(null, { nodes: [] });
    },
  });
  const drained = await bench.run(["pool", "drain", "gpus", "--move"]);
  expect(drained.stdout).toBe("To end the drain: gpumesh pool resume gpus\n");
  expect((await bench.run(["pool", "resume", "gpus"])).stdout).toBe("pool gpus takes jobs again\n");
  expect(asked).toMatchObject([
    { pool: "gpus", nodes: [], deadlineAfterMs: 1 },
    { pool: "gpus", nodes: [] },
  ]);
});
