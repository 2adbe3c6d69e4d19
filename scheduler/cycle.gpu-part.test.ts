import { describe, expect, it } from "vitest";
import { plan, secrets, step } from "./cycle.fixture.ts";
import { cycle } from "./cycle.ts";
import { changesThatStart } from "./explain/changes.ts";
import { Forecast } from "./explain/decision.ts";
import { explainWait } from "./explain/wait.ts";
import { feasibility } from "./explain/feasibility.ts";
import { DEFAULT_POOL } from "../model/ids.ts";
import type { JobSpec } from "../model/job/job.ts";
import { TestCluster, testFacts, testSpec, type TestMachine } from "../state/testing/cluster.fixture.ts";

function part(thousandths: number, more: Partial<JobSpec> = {}): Partial<JobSpec> {
  return { shape: { kind: "share", gpus: 1, slots: 0, part: { kind: "fraction", thousandths } }, ...more };
}

function mig(profile: string, more: Partial<JobSpec> = {}): Partial<JobSpec> {
  return { shape: { kind: "share", gpus: 1, slots: 0, part: { kind: "mig", profile } }, ...more };
}

const whole: Partial<JobSpec> = { shape: { kind: "share", gpus: 1, slots: 0 } };

function nodeWith(machine: TestMachine): TestCluster {
  const cluster = new TestCluster();
  cluster.register("a", machine);
  return cluster;
}

/** Carries out one cycle, and returns which job got which GPUs. */
function given(on: TestCluster): readonly string[] {
  const commands = plan(on);
  for (const command of commands) on.must(command);
  return commands.flatMap((command) =>
    command.kind === "placeGang"
      ? [`${command.job}: ${command.parts.flatMap(({ gpus }) => gpus).join()}`]
      : [],
  );
}

function whyWaits(on: TestCluster, job: number): string | undefined {
  return explainWait(on.state, on.job(job).id, on.now)?.summary;
}

describe("parts of a GPU", () => {
  it("are given to as many jobs as fit on the GPU, and the next job waits", () => {
    const cluster = nodeWith({ gpus: 1 });
    const first = cluster.submit(part(500));
    for (const size of [400, 500]) cluster.submit(part(size));
    expect(given(cluster)).toEqual(["1: GPU-a-0", "2: GPU-a-0"]);
    expect(whyWaits(cluster, 3)).toMatch(
      /^needs 1 node with 0.5 free GPUs; 0 of 1 node fit now: a: no GPU has a free share of 0.5: in use by job 1 .*, job 2 /,
    );
    const forecast = new Forecast(cluster.state, cluster.now, (view, now) => cycle(view, now, secrets()));
    expect(changesThatStart(forecast, cluster.job(3))).toContainEqual({ kind: "gpusPerNode", to: 0.1 });
    cluster.cancel(first);
    cluster.stop(first);
    expect(given(cluster)).toEqual(["3: GPU-a-0"]);
  });

  it("are given to one job only if the GPU's compute mode admits one process", () => {
    const cluster = nodeWith({ gpus: 2 });
    const facts = testFacts("a", { gpus: 2 });
    const gpus = facts.inventory.gpus.map((gpu) =>
      gpu.index === 0 ? { ...gpu, isExclusive: true as const } : gpu,
    );
    cluster.must({
      kind: "registerNode",
      at: cluster.now,
      facts: { ...facts, inventory: { ...facts.inventory, gpus } },
    });
    for (let job = 1; job <= 4; job++) cluster.submit(part(500));
    expect(given(cluster)).toEqual(["1: GPU-a-0", "2: GPU-a-1", "3: GPU-a-1"]);
    expect(whyWaits(cluster, 4)).toContain("Exclusive_Process takes one job");
  });

  it("come from a GPU that is already shared, the one with the smallest rest, so that others stay whole", () => {
    const cluster = nodeWith({ gpus: 2 });
    for (const size of [600, 700, 300]) cluster.submit(part(size));
    expect(given(cluster)).toEqual(["1: GPU-a-0", "2: GPU-a-1", "3: GPU-a-1"]);
    cluster.register("b", { gpus: 1 });
    cluster.submit(whole);
    cluster.submit(part(400));
    expect(given(cluster)).toEqual(["4: GPU-b-0", "5: GPU-a-0"]);
  });

  it("count as parts in a quota", () => {
    const cluster = nodeWith({ gpus: 2 });
    const quota = { workspace: "vision", pool: DEFAULT_POOL, gpus: 1 };
    cluster.must({ kind: "setQuota", at: cluster.now, requestId: "quota", quota });
    for (const size of [300, 700, 1]) cluster.submit(part(size, { workspace: "vision" }));
    expect(given(cluster)).toHaveLength(2);
    expect(whyWaits(cluster, 3)).toContain(
      "needs 0.001 GPUs, and workspace vision has 1 of 1 GPUs in pool default",
    );
  });

  it.each([
    ["as few holders as necessary", part(200), "job 3 takes the place of 1 on a"],
    ["all holders if it needs the whole GPU", whole, "job 3 takes the place of 1, 2 on a"],
  ])("may be taken by a more urgent job, from %s", (_, wanted, done) => {
    const cluster = nodeWith({ gpus: 1 });
    for (const size of [300, 700]) cluster.run(cluster.submit(part(size, { priority: "low" })), "a");
    cluster.skip(60_000);
    cluster.submit({ ...wanted, priority: "high" });
    expect(step(cluster)).toEqual([done]);
  });
});

describe("MIG devices", () => {
  it("are given one by one to jobs that ask for one, and nobody gets their GPU as a whole", () => {
    const cluster = nodeWith({ gpus: 2, mig: ["3g.40gb", "1g.10gb", "1g.10gb"] });
    for (let i = 0; i < 3; i++) cluster.submit(mig("1g.10gb"));
    for (let i = 0; i < 2; i++) cluster.submit(whole);
    cluster.submit(part(500));
    expect(given(cluster)).toEqual(["1: MIG-a-1", "2: MIG-a-2", "4: GPU-a-0"]);
    expect(whyWaits(cluster, 3)).toContain("no MIG device 1g.10gb is free: in use by job 1 ");
  });

  it("are refused if no node has their profile, and the message names the profiles that exist", () => {
    const cluster = nodeWith({ gpus: 1, mig: ["3g.40gb"] });
    expect(feasibility(cluster.state, testSpec(mig("1g.10gb")))).toEqual([
      {
        path: "gpu",
        found: "1g.10gb",
        allowed: "NVIDIA H100 (80 GB, MIG 3g.40gb): what pool default has",
      },
    ]);
  });
});
