import { afterEach, beforeEach, expect, it } from "vitest";
import type { PoolPlan__Output } from "../../../proto/gen/gpumesh/v1/PoolPlan.ts";
import { TestBench } from "../../cli.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

it("gpumesh pool create says what one machine is, and shows the pool", async () => {
  let plan: PoolPlan__Output | null = null;
  await bench.serve({
    CreatePool: ({ request }, reply) => {
      ({ plan } = request);
      reply(null, {});
    },
    ListPools: (_, reply) => {
      const machine = { name: "a100-1f3c-7", spot: true, state: "made", sinceMs: 1_800_000_000_000 };
      const trouble = "pool a100 gets no machines from aws (quota: 8 vCPUs)";
      reply(null, { pools: [{ name: "a100", plan, machines: [machine], trouble }] });
    },
  });
  const shape = ["--cpus", "24", "--memory", "220 GiB", "--gpus", "1", "--size", "NC24", "--price", "3.5"];
  const made = await bench.run(["pool", "create", "a100", "--dedicated", "2", "--spot", "0..8", ...shape]);
  expect(made).toMatchObject({ exitCode: 0, stderr: "" });
  expect(plan).toMatchObject({ cpus: 24, memoryMib: 225_280, gpus: 1, size: "NC24", pricePerHour: 3.5 });
  expect(plan).toMatchObject({ dedicatedLeast: 2, dedicatedMost: 2, spotLeast: 0, spotMost: 8 });
  expect(made.stdout).toMatch(/one machine +NC24: 1 GPU, 24 CPUs, 220 GiB, 3.5 per hour\n/);
  expect(made.stdout).toMatch(/trouble +pool a100 gets no machines from aws/);
  expect(made.stdout).toMatch(/a100-1f3c-7 +spot +starting +2027-/);
});

it("gpumesh pool resize and autoscale name the value that they cannot read", async () => {
  await bench.serve({});
  for (const [words, message] of [
    [["resize", "a100"], "give --dedicated, --spot or both"],
    [["resize", "a100", "--dedicated", "two"], '--dedicated "two": give a number such as 2'],
    [["autoscale", "a100", "--idle", "soon"], '--idle "soon": give'],
  ] as const) {
    const refused = await bench.run(["pool", ...words]);
    expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) });
  }
});

it.each([0, 1])("warns of a reservation only without dedicated machines: %i", async (dedicatedMost) => {
  const choices = { list: [{ options: { reservation: "cr-1" } }] };
  await bench.serve({
    ListPools: (_, reply) => reply(null, { pools: [{ name: "r", plan: { dedicatedMost, choices } }] }),
  });
  const { stdout } = await bench.run(["pool", "show", "r"]);
  expect(stdout.includes("cannot use a reservation")).toBe(dedicatedMost === 0);
});

it("gpumesh pool show names the pool's preemption", async () => {
  const pools = [{ name: "team", preemption: "fair", minRunSeconds: 1_800 }, { name: "plain" }];
  await bench.serve({ ListPools: (_, reply) => reply(null, { pools }) });
  expect((await bench.run(["pool", "show", "team"])).stdout).toMatch(/^preemption +fair, minRunTime: 30m$/m);
  expect((await bench.run(["pool", "show", "plain"])).stdout).toMatch(/^preemption +priority$/m);
});

it("gpumesh pool show gives the resumable share, and in a fair pool the exempt jobs", async () => {
  const exempt = [{ user: "ada", reason: "has a deadline", gpus: 4, jobs: 4, jobIds: [1, 2, 3] }];
  const busyGpus = { total: 16, resumable: 12, exempt };
  const pools = [
    { name: "team", preemption: "fair", busyGpus },
    { name: "plain", busyGpus },
  ];
  await bench.serve({ ListPools: (_, reply) => reply(null, { pools }) });
  expect((await bench.run(["pool", "show", "team"])).stdout).toMatch(
    /^exempt +4 GPUs of ada \(job 1, job 2, job 3 and 1 more\): has a deadline$/m,
  );
  expect((await bench.run(["pool", "show", "plain"])).stdout).toMatch(
    /resumable +12 of 16 busy GPUs \(75%\)\n$/,
  );
});

it("says where a power-off saves nothing", async () => {
  await bench.serve({
    ChangePool: (_, reply) => reply(null, {}),
    ListPools: (_, reply) => reply(null, { pools: [{ name: "a100", plan: {} }] }),
  });
  const update = (time: string) => bench.run(["pool", "update", "a100", "--power-off-after", time]);
  expect((await update("6h")).stderr).toContain("saves nothing on Azure");
  expect(await update("0s")).toMatchObject({ exitCode: 0, stderr: "" });
});
