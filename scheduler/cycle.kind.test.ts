import { describe, expect, it } from "vitest";
import { orderByArrival, plan, secrets } from "./cycle.fixture.ts";
import { cycle } from "./cycle.ts";
import { changesThatStart } from "./explain/changes.ts";
import { Forecast } from "./explain/decision.ts";
import { feasibility } from "./explain/feasibility.ts";
import { explainWait } from "./explain/wait.ts";
import { jobId } from "../model/ids.ts";
import { activeAttempt, type JobSpec } from "../model/job/job.ts";
import { TestCluster, testFacts } from "../state/testing/cluster.fixture.ts";

const a100: Partial<JobSpec> = {
  gpu: { kind: "name", name: "A100" },
  shape: { kind: "share", gpus: 8, slots: 0 },
};

const t4 = { name: "Tesla T4", memoryMiB: 15_360 };

/** One pool with two kinds of nodes: two with A100 GPUs and two with T4 GPUs. */
function mixed(): TestCluster {
  const cluster = new TestCluster();
  for (const name of ["a1", "a2"])
    cluster.register(name, { gpu: { name: "NVIDIA A100-SXM4-80GB", memoryMiB: 81_920 } });
  for (const name of ["t1", "t2"]) cluster.register(name, { gpu: t4, labels: ["disk=nvme"] });
  return cluster;
}

/** Carries out one cycle, and returns each job with its nodes and its victims there. */
function step(cluster: TestCluster): readonly string[] {
  const commands = plan(cluster);
  for (const command of commands) cluster.must(command);
  return commands.flatMap((command) => {
    if (command.kind === "placeGang")
      return `${command.job} on ${command.parts.map(({ node }) => node).join(" ")}`;
    if (command.kind !== "makeRoom") return [];
    const [reserved, victims] = [command.room.map(({ node }) => node), command.victims.map(({ job }) => job)];
    return `${command.job} on ${reserved.join(" ")} for ${victims.join(" ")}`;
  });
}

describe("a job that asks for a kind of nodes", () => {
  it("skips idle nodes of another kind, and does not hold back jobs that use those", () => {
    const cluster = mixed();
    orderByArrival(cluster);
    cluster.submit({ ...a100, nodeCount: 2 });
    cluster.submit(a100);
    cluster.submit({ ...a100, gpu: { kind: "memory", leastGB: 40, mostGB: null } });
    cluster.submit({ shape: { kind: "share", gpus: 8, slots: 0 } });
    cluster.submit({ nodeLabels: ["disk=nvme"] });
    expect(step(cluster)).toEqual(["1 on a1 a2", "4 on t1", "5 on t2"]);
  });

  it("leaves the larger GPUs to others if it asks for no kind", () => {
    const cluster = mixed();
    for (let i = 0; i < 3; i++) cluster.submit({ shape: { kind: "share", gpus: 8, slots: 0 } });
    expect(step(cluster)).toEqual(["1 on t1", "2 on t2", "3 on a1"]);
  });

  it("preempts jobs only on nodes of its kind, even next to other jobs of its priority", () => {
    const cluster = mixed();
    const low = { priority: "low", shape: { kind: "share", gpus: 8, slots: 0 } } as const;
    for (const node of ["t1", "t2", "a1", "a2"]) {
      cluster.run(cluster.submit(low), node);
      cluster.skip(60_000);
    }
    cluster.submit({ ...low, priority: "high", nodeLabels: ["disk=nvme"] });
    cluster.submit({ ...a100, priority: "high" });
    cluster.submit({ ...low, priority: "high" });
    expect(step(cluster)).toEqual(["5 on t2 for 2", "6 on a2 for 4", "7 on a1 for 3"]);
  });

  it("says which GPUs the other nodes have, and that it would start on any kind", () => {
    const cluster = mixed();
    cluster.submit({ ...a100, nodeCount: 2 });
    step(cluster);
    const job = cluster.submit({ ...a100, nodeLabels: ["zone=a"] });
    const reason = explainWait(cluster.state, job, cluster.now);
    expect(reason?.kind === "resources" && reason.nodes.find(({ node }) => node === "t1")?.reason).toBe(
      "has Tesla T4 (15 GB), but the job asks for A100; has no label zone=a",
    );
    expect(reason?.summary).toMatch(
      /^needs 1 node labelled zone=a with 8 free A100 GPUs; 0 of 4 nodes fit now: /,
    );
    const forecast = new Forecast(cluster.state, cluster.now, (view, now) => cycle(view, now, secrets()));
    expect(changesThatStart(forecast, cluster.job(job))).toEqual([]);
    const typed = cluster.job(cluster.submit(a100));
    expect(changesThatStart(forecast, typed)).toContainEqual({ kind: "gpu" });
  });
});

it("a job that resumes from a bucket waits for a node with rclone, and holds up no other", () => {
  const cluster = new TestCluster();
  cluster.register("bare", { volumes: [{ kind: "export", missing: "apt-get install rclone" }] });
  cluster.submit({ resumeBucket: { path: "/resumeFrom", kind: "s3", source: "bucket" } });
  cluster.submit({});
  expect(step(cluster)).toEqual(["2 on bare"]);
  cluster.register("able", { volumes: [{ kind: "export" }] });
  expect(step(cluster)).toEqual(["1 on able"]);
});

describe("a job with volumes", () => {
  const s3: Partial<JobSpec> = { volumes: [{ path: "data", kind: "s3", source: "bucket" }] };
  const missing = "apt-get install rclone fuse3";

  it("goes only where they can be mounted, and says what the other nodes lack", () => {
    const cluster = new TestCluster();
    cluster.register("bare", { volumes: [{ kind: "nfs" }, { kind: "s3", missing }] });
    cluster.submit(s3);
    cluster.submit({ volumes: [{ path: "home", kind: "nfs", source: "server:/home" }] });
    expect(step(cluster)).toEqual(["2 on bare"]);
    expect(explainWait(cluster.state, jobId(1), cluster.now)).toMatchObject({
      nodes: [{ reason: `cannot mount s3 volumes: ${missing}` }],
    });
    cluster.register("bare", { volumes: [{ kind: "nfs" }, { kind: "s3" }] });
    expect(step(cluster)).toEqual(["1 on bare"]);
  });

  it("goes to a node that does not say what it can mount", () => {
    const cluster = new TestCluster();
    cluster.register("older");
    cluster.submit(s3);
    expect(step(cluster)).toEqual(["1 on older"]);
  });
});

describe("a gang with a shared folder", () => {
  const gang = { nodeCount: 2, sharedWorkingDirectory: true } as const;
  const missing = "apt-get install sshfs";
  const attemptOf = (cluster: TestCluster, id: number) => activeAttempt(cluster.job(jobId(id)));

  function startWithoutSshfs(machineOf: (name: string) => string): TestCluster {
    const cluster = new TestCluster();
    for (const name of ["a", "b"])
      cluster.register(name, {
        volumes: [{ kind: "shared", missing }],
        machine: { id: machineOf(name), jobsDir: `/${name}/jobs` },
      });
    return cluster;
  }

  it("is refused, or waits, if its nodes cannot mount it", () => {
    const cluster = startWithoutSshfs((name) => name);
    const { spec } = cluster.job(cluster.submit(gang));
    expect(step(cluster)).toEqual([]);
    expect(JSON.stringify(explainWait(cluster.state, jobId(1), cluster.now))).toContain(missing);
    expect(JSON.stringify(feasibility(cluster.state, spec))).toMatch(/install sshfs.*--no-shared/);
  });

  it("needs no mount on the machine of its first node", () => {
    const cluster = startWithoutSshfs(() => "one");
    cluster.submit({ ...gang, onOneMachine: true });
    step(cluster);
    const [first, second] = attemptOf(cluster, 1)?.parts.map(({ node }) => node) ?? [];
    expect(attemptOf(cluster, 1)?.sameMachine).toEqual({ nodes: [second], jobsDir: `/${first}/jobs` });
  });

  it("is served by a node that is not spot, and after a move by a holder of its checkpoint", () => {
    const cluster = new TestCluster();
    for (const name of ["a", "b"]) cluster.register(name, { spot: name === "a" });
    const job = cluster.submit({ ...gang, shared: true, checkpoint: { path: "out", savedBy: "everyNode" } });
    step(cluster);
    expect(attemptOf(cluster, 1)?.parts[0]?.node).toBe("b");
    for (const name of ["c", "d"]) cluster.register(name);
    const parts = [{ id: "a".repeat(64), bytes: 1, nodes: ["d"] }];
    cluster.must({
      kind: "noteCheckpoint",
      at: cluster.now,
      job,
      step: { name: "1", at: cluster.now, attempt: 1, parts },
    });
    cluster.stop(job);
    cluster.skip(400_000);
    step(cluster);
    expect(attemptOf(cluster, 1)?.parts[0]?.node).toBe("d");
  });
});

it("keeps an uploaded environment off nodes of another architecture, and holds back no other job", () => {
  const cluster = new TestCluster();
  for (const architecture of ["arm64", "x64"]) {
    cluster.register(architecture);
    cluster.must({
      kind: "registerNode",
      at: cluster.now,
      facts: { ...testFacts(architecture), architecture },
    });
  }
  const uploadedEnvironment = { architecture: "x64", owner: "ann", folders: [], importPaths: [] };
  for (const spec of [{ uploadedEnvironment }, { uploadedEnvironment }, {}])
    cluster.submit({ ...spec, shape: { kind: "share", gpus: 8, slots: 0 } });
  expect(step(cluster)).toEqual(["1 on x64", "3 on arm64"]);
  expect(explainWait(cluster.state, jobId(2), cluster.now)?.summary).toContain("has arm64 CPUs");
  const { spec } = cluster.job(2);
  expect(feasibility(cluster.state, spec)).toEqual([]);
  expect(feasibility(cluster.state, { ...spec, nodeCount: 2 })).toMatchObject([{ path: "--upload-env" }]);
});
