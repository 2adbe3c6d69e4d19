import { describe, expect, it } from "vitest";
import type { Command, ReportPart } from "../../model/command.ts";
import { nodeId, type JobId } from "../../model/ids.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { HISTORY_LENGTH_MAX } from "../finish.ts";
import { STEADY_RUN_MS } from "../interruption.ts";
import { testExit, TestCluster } from "../testing/cluster.fixture.ts";
import { blamedNodes } from "../nodes/suspicion.ts";

const mpi: Partial<JobSpec> = {
  nodeCount: 2,
  toolkit: { kind: "customMpi", commandLine: "train", processCount: 4 },
};
const torch: Partial<JobSpec> = {
  nodeCount: 2,
  toolkit: {
    kind: "pyTorch",
    script: { interpreter: "python3", path: "train.py", arguments: "" },
    processCount: 2,
    backend: "nccl",
  },
};

function running(spec: Partial<JobSpec>): { cluster: TestCluster; job: JobId } {
  const cluster = placed(spec);
  cluster.cluster.prepare(cluster.job);
  cluster.cluster.start(cluster.job);
  return cluster;
}

function placed(spec: Partial<JobSpec>): { cluster: TestCluster; job: JobId } {
  const cluster = new TestCluster();
  cluster.register("dev1");
  cluster.register("dev2");
  const job = cluster.submit(spec);
  cluster.place(job, "dev1", "dev2");
  return { cluster, job };
}

describe("a report that also starts its gang", () => {
  it.each<[string, string, (cluster: TestCluster, job: JobId) => void]>([
    ["running", "if nothing is in its way", () => {}],
    ["starting", "on a node that it has to leave", (cluster) => cluster.drain(["dev1"], { forMs: 0 })],
    ["terminating", "after it was cancelled", (cluster, job) => cluster.cancel(job)],
  ])("leaves the job %s %s", (expected, _, meanwhile) => {
    const cluster = new TestCluster();
    cluster.register("dev1");
    const job = cluster.submit();
    cluster.place(job, "dev1");
    meanwhile(cluster, job);
    cluster.must({ ...(cluster.report(job, "dev1", { kind: "prepared" }) as ReportPart), thenStart: true });
    expect(cluster.job(job).state.kind).toBe(expected);
  });
});

it("a gang without a network blames the node that is cut off, not the one that reports it", () => {
  const cluster = new TestCluster();
  const nodes = ["dev1", "dev2", "dev3"];
  for (const node of nodes) cluster.register(node);
  const job = cluster.submit({ ...mpi, nodeCount: 3 });
  cluster.place(job, ...nodes);
  const cut = [
    [0, 2],
    [1, 2],
  ] as const;
  const survey = [{ name: "10.0.0.0/24", speedMbps: null, reason: "dev1 does not reach dev3", cut }];
  cluster.apply(cluster.report(job, "dev1", { kind: "refused", reason: "no network", survey }));
  for (const node of nodes.slice(1)) cluster.stop(job, node);
  expect(cluster.job(job).history).toMatchObject([{ survey, outcome: { node: "dev3" } }]);
});

describe("fencing", () => {
  it("accepts reports only with the attempt's own fence", () => {
    const { cluster, job } = placed(mpi);
    const report = cluster.report(job, "dev1", { kind: "prepared" }) as ReportPart;
    const impostors: Command[] = [
      { ...report, job: 9 as JobId },
      { ...report, attempt: 2 },
      { ...report, fence: { ...report.fence, index: report.fence.index - 1 } },
      { ...report, fence: { ...report.fence, epoch: 1 } },
      { ...report, node: nodeId("dev3") },
    ];
    for (const impostor of impostors) expect(cluster.apply(impostor)).toMatchObject({ code: "stale" });
    expect(cluster.attempt(job).parts.map((part) => part.progress.kind)).toEqual(["assigned", "assigned"]);
  });

  it("ignores reports of a lost part, and of an attempt that is over", () => {
    const { cluster, job } = running(mpi);
    const late = cluster.report(job, "dev2", { kind: "stopped", exits: [] });
    cluster.lose("dev2");
    expect(cluster.apply(late)).toMatchObject({ reason: "the part of job 1 on node dev2 was lost" });
    cluster.stop(job, "dev1");
    expect(cluster.apply(late)).toMatchObject({ reason: "job 1 is queued, it has no active attempt" });
  });
});

describe("prepared", () => {
  it("may be repeated, even after the start", () => {
    const { cluster, job } = placed(mpi);
    cluster.prepare(job, "dev1", "dev1", "dev2");
    cluster.start(job);
    cluster.prepare(job, "dev1");
    expect(cluster.job(job).state.kind).toBe("running");
  });
});

describe("refused", () => {
  it("releases the whole gang with that node's reason, for another attempt", () => {
    const { cluster, job } = placed(mpi);
    cluster.refuse(job, "dev2", "no such folder: /data");
    expect(cluster.job(job)).toMatchObject({
      refusals: 1,
      state: {
        kind: "terminating",
        outcome: {
          kind: "retry",
          cause: { kind: "interruption", inARow: 1 },
          reason: "dev2: no such folder: /data",
        },
      },
    });
    cluster.stop(job, "dev1");
    expect(cluster.job(job).state).toMatchObject({ kind: "queued", because: "dev2: no such folder: /data" });
  });

  it("fails the job after three refusals in a row", () => {
    const { cluster, job } = placed(mpi);
    for (const attempt of [1, 2, 3]) {
      if (attempt > 1) cluster.place(job, "dev1", "dev2");
      cluster.refuse(job, "dev1", "disk full");
      cluster.refuse(job, "dev2", "disk full, too");
    }
    expect(cluster.job(job).state).toMatchObject({
      kind: "failed",
      exitCode: 125,
      reason: "dev1: disk full",
    });
  });

  it("starts the count again once an attempt has run", () => {
    const { cluster, job } = placed(mpi);
    cluster.refuse(job, "dev1", "disk full");
    cluster.stop(job, "dev2");
    cluster.run(job, "dev1", "dev2");
    expect(cluster.job(job).refusals).toBe(0);
  });
});

describe("exited", () => {
  it("ends an MPI job with success when mpirun succeeds, once everything has stopped", () => {
    const { cluster, job } = running(mpi);
    cluster.exit(job, "dev1");
    expect(cluster.job(job).state).toMatchObject({ kind: "terminating", outcome: { kind: "succeed" } });
    cluster.stop(job);
    expect(cluster.job(job)).toMatchObject({ state: { kind: "succeeded" }, history: [{ number: 1 }] });
    expect(cluster.state.allocationsOf(nodeId("dev1"))).toEqual([]);
  });

  it("waits for every part that has ranks", () => {
    const { cluster, job } = running(torch);
    cluster.exit(job, "dev2");
    cluster.exit(job, "dev2");
    expect(cluster.job(job).state.kind).toBe("running");
    cluster.exit(job, "dev1");
    expect(cluster.job(job).state).toMatchObject({ outcome: { kind: "succeed" } });
  });

  it.each([
    [{ kind: "only", codes: [75] }, 75, "retry"],
    [{ kind: "only", codes: [75] }, 1, "fail"],
    [{ kind: "except", codes: [2] }, 75, "retry"],
    [{ kind: "except", codes: [2] }, 2, "fail"],
  ] as const)("tries again by exit code, %j: %d", (retryOn, code, outcome) => {
    const { cluster, job } = running({ ...torch, maxRetries: 1, retryOn });
    cluster.exit(job, "dev2", code);
    const again = outcome === "retry" ? "" : "; the job is not tried again after this code";
    expect(cluster.job(job).state).toMatchObject({
      outcome: { kind: outcome, reason: `task-0 on node dev2 exited with code ${code}${again}` },
    });
  });

  it("counts a failure while the job has retries left, and then fails with its exit code", () => {
    const { cluster, job } = running({ ...torch, maxRetries: 1 });
    cluster.exit(job, "dev2", 3);
    expect(cluster.job(job).state).toMatchObject({
      outcome: {
        kind: "retry",
        cause: { kind: "failure" },
        reason: "task-0 on node dev2 exited with code 3",
      },
    });
    cluster.stop(job);
    expect(cluster.job(job)).toMatchObject({ failures: 1, state: { kind: "queued" } });

    cluster.run(job, "dev1", "dev2");
    cluster.exit(job, "dev1", 4);
    cluster.stop(job);
    expect(cluster.job(job).state).toMatchObject({
      kind: "failed",
      exitCode: 4,
      reason: "task-0 on node dev1 exited with code 4",
    });
  });

  it.each([
    ["deadline", "task-0 on node dev1 was ended because its node's lease ran out"],
    ["shim-lost", "task-0 on node dev1 was ended by the loss of its shim"],
    ["stopped", "task-0 on node dev1 was stopped though nobody had ordered it"],
  ] as const)("does not charge the job for an end from outside: %s", (endedBy, reason) => {
    const { cluster, job } = running(torch);
    cluster.exit(job, "dev1", 137, endedBy);
    expect(cluster.job(job).state).toMatchObject({
      outcome: { kind: "retry", cause: { kind: "interruption", inARow: 1 }, reason },
    });
  });

  it("finds the rank that failed first among those that ended because of it", () => {
    const { cluster, job } = running(torch);
    const exits = [
      testExit(137, "shim-lost"),
      { ...testExit(9), command: "task-1", reason: "out of memory" },
    ];
    cluster.must(cluster.report(job, "dev1", { kind: "exited", exits }));
    expect(cluster.job(job).state).toMatchObject({
      outcome: { kind: "fail", exitCode: 9, reason: "task-1 on node dev1 exited with code 9: out of memory" },
    });
  });

  it("is impossible before the start, and without an exit code where there are tasks", () => {
    const { cluster, job } = placed(mpi);
    const exited = cluster.report(job, "dev1", { kind: "exited", exits: [testExit(0)] });
    expect(cluster.apply(exited)).toMatchObject({ code: "impossible" });
    cluster.prepare(job);
    cluster.start(job);
    const empty = cluster.report(job, "dev1", { kind: "exited", exits: [] });
    expect(cluster.apply(empty)).toMatchObject({ code: "impossible" });
  });
});

describe("stopped", () => {
  it("without an order ends the gang for another attempt that costs no retry", () => {
    const { cluster, job } = running(torch);
    cluster.stop(job, "dev2");
    expect(cluster.job(job).state).toMatchObject({
      outcome: {
        kind: "retry",
        cause: { kind: "interruption", inARow: 1 },
        reason: "node dev2 stopped its part though nobody had ordered it",
      },
    });
    cluster.stop(job, "dev2");
    cluster.stop(job, "dev1");
    expect(cluster.job(job).state.kind).toBe("queued");
  });

  it("does not end the gang if the tasks of that part had already succeeded", () => {
    const { cluster, job } = running(torch);
    cluster.exit(job, "dev2");
    cluster.stop(job, "dev2");
    expect(cluster.job(job).state.kind).toBe("running");
    cluster.exit(job, "dev1");
    cluster.stop(job, "dev1");
    expect(cluster.job(job).state.kind).toBe("succeeded");
  });

  it("turns a success into a failure if it reports a failed command", () => {
    const { cluster, job } = running(mpi);
    cluster.exit(job, "dev1");
    const exits = [{ command: "rsh-1", code: 7, endedBy: "itself", reason: null } as const];
    cluster.must(cluster.report(job, "dev2", { kind: "stopped", exits }));
    cluster.stop(job, "dev1");
    expect(cluster.job(job).state).toMatchObject({ kind: "failed", exitCode: 7 });
  });

  it("does not blame commands that ended because of the order to stop", () => {
    const { cluster, job } = running(mpi);
    cluster.exit(job, "dev1");
    const exits = [{ command: "rsh-1", code: 143, endedBy: "stopped", reason: null } as const];
    cluster.must(cluster.report(job, "dev2", { kind: "stopped", exits }));
    cluster.stop(job, "dev1");
    expect(cluster.job(job).state.kind).toBe("succeeded");
  });
});

describe("a report of something already known", () => {
  it("changes nothing: a part stays stopped, with the exit codes that it reported first", () => {
    const { cluster, job } = running(mpi);
    cluster.exit(job, "dev1");
    cluster.stop(job, "dev1");
    const before = cluster.job(job);
    expect(cluster.attempt(job).parts[0]?.progress).toEqual({ kind: "stopped", exits: [testExit(0)] });
    cluster.must(cluster.report(job, "dev1", { kind: "stopped", exits: [testExit(5)] }));
    cluster.must(cluster.report(job, "dev1", { kind: "exited", exits: [testExit(5)] }));
    cluster.refuse(job, "dev1", "disk full");
    cluster.prepare(job, "dev1");
    expect(cluster.job(job)).toBe(before);
  });

  it("changes an exited part only by its stop, or by a command that failed there later", () => {
    const { cluster, job } = running(torch);
    cluster.exit(job, "dev2");
    const before = cluster.job(job);
    cluster.exit(job, "dev2");
    cluster.refuse(job, "dev2", "disk full");
    expect(cluster.job(job)).toBe(before);
    const server = { ...testExit(5), command: "task-2" };
    cluster.must(cluster.report(job, "dev2", { kind: "exited", exits: [testExit(0), server] }));
    const reason = "task-2 on node dev2 exited with code 5";
    expect(cluster.job(job).state).toMatchObject({ kind: "terminating", outcome: { exitCode: 5, reason } });
  });
});

describe("history", () => {
  it("keeps the newest attempts", () => {
    const { cluster, job } = placed({ nodeCount: 2 });
    for (let attempt = 1; attempt <= HISTORY_LENGTH_MAX + 2; attempt++) {
      if (attempt > 1) cluster.place(job, "dev1", "dev2");
      cluster.prepare(job);
      cluster.start(job);
      cluster.skip(STEADY_RUN_MS);
      cluster.stop(job);
    }
    const numbers = cluster.job(job).history.map((past) => past.number);
    expect(numbers).toEqual(Array.from({ length: HISTORY_LENGTH_MAX }, (_, i) => i + 3));
  });
});

describe("a launch by mpirun that fails before any rank has started", () => {
  it("is repeated, and costs the job no retry", () => {
    const { cluster, job } = running(mpi);
    failLaunch(cluster, job);
    const reason = "no rank had begun when task-0 on node dev1 exited with code 1";
    expect(cluster.job(job)).toMatchObject({
      failures: 0,
      state: { kind: "queued", notBefore: null, because: reason },
      history: [{ noRankBegan: true, outcome: { cause: { kind: "interruption", inARow: 1 } } }],
    });
    cluster.place(job, "dev1", "dev2");
    // There is no earlier work to continue.
    expect(cluster.attempt(job).previous).toBeNull();
  });

  it.each([
    ["at once", 0],
    ["after a long wait", STEADY_RUN_MS],
  ])("counts as the job's own failure from the third time in a row, if each fails %s", (_, ms) => {
    const { cluster, job } = running({ ...mpi, maxRetries: 1 });
    cluster.skip(ms);
    failLaunch(cluster, job);
    for (let launch = 2; launch <= 4; launch += 1) {
      cluster.run(job, "dev1", "dev2");
      cluster.skip(ms);
      failLaunch(cluster, job);
      expect(cluster.job(job).failures).toBe(launch < 3 ? 0 : 1);
    }
    const reason = "task-0 on node dev1 exited with code 1";
    expect(cluster.job(job).state).toMatchObject({ kind: "failed", exitCode: 1, reason });
    expect(blamedNodes(cluster.job(job)).size).toBe(0);
  });

  it("is repeated even if the job had been interrupted before", () => {
    const { cluster, job } = running(mpi);
    for (const _ of [1, 2]) {
      cluster.exit(job, "dev1", 137, "shim-lost");
      cluster.stop(job);
      cluster.run(job, "dev1", "dev2");
    }
    failLaunch(cluster, job);
    expect(cluster.job(job)).toMatchObject({ failures: 0, interruptions: 3, state: { kind: "queued" } });
  });

  it("is the job's own failure if a node does not prove that no rank has started", () => {
    const { cluster, job } = running(mpi);
    failLaunch(cluster, job, ["dev1"]);
    expect(cluster.job(job).state).toMatchObject({ kind: "failed", exitCode: 1 });
  });

  it.each([
    ["the node whose agent failed", { dev2: 137 }, ["dev2"]],
    ["the same node if its report comes first", { dev2: 137, dev1: 137 }, ["dev2"]],
    ["no node if several failed", { dev1: 137, dev2: 137, dev3: 137 }, []],
    ["no node if only mpirun failed", { dev1: 137 }, []],
    ["no node if an agent failed because mpirun had died", { dev1: 137, dev2: 1 }, []],
  ])("is blamed on %s", (_, codes, blamed) => {
    const cluster = new TestCluster();
    const nodes = ["dev1", "dev2", "dev3"];
    for (const node of nodes) cluster.register(node);
    const job = cluster.submit({ ...mpi, nodeCount: 3 });
    cluster.run(job, ...nodes);
    for (const [node, code] of Object.entries(codes)) cluster.exit(job, node, code);
    for (const node of nodes)
      cluster.must(cluster.report(job, node, { kind: "stopped", exits: [], noRankBegan: true }));
    expect(cluster.job(job).state.kind).toBe("queued");
    expect([...blamedNodes(cluster.job(job))]).toEqual(blamed);
  });

  it("does not continue a job that was cancelled", () => {
    const { cluster, job } = running(mpi);
    cluster.must({ kind: "cancelJob", at: cluster.now, job, by: "ann", requestId: "c" });
    failLaunch(cluster, job);
    expect(cluster.job(job).state.kind).toBe("cancelled");
  });

  /** @param proving the nodes that report that no rank has started there */
  function failLaunch(cluster: TestCluster, job: JobId, proving = ["dev1", "dev2"]): void {
    cluster.exit(job, "dev1", 1);
    for (const node of ["dev1", "dev2"]) {
      const proof = proving.includes(node) ? ({ noRankBegan: true } as const) : {};
      cluster.must(cluster.report(job, node, { kind: "stopped", exits: [], ...proof }));
    }
  }
});
