import { describe, expect, it } from "vitest";
import { NOTICE_MS, type JobState, type PartProgress } from "../../model/job/job.ts";
import { jobId, nodeId, session, type JobId, type NodeId } from "../../model/ids.ts";
import { parseInterfaces, parseJobSpec } from "../../model/schemas.ts";
import { TestCluster, testFacts } from "../../state/testing/cluster.fixture.ts";
import { advancesPart, ordersFor, startsWithReport } from "./orders.ts";
import { STOP_GRACE_MS } from "./timing.ts";

const node = nodeId("n1");
const TERM = 7;

/** Job 1, placed on nodes n1 and n2. */
function placed(): TestCluster {
  const cluster = new TestCluster();
  cluster.register("n1");
  cluster.register("n2");
  cluster.place(cluster.submit({ nodeCount: 2 }), "n1", "n2");
  return cluster;
}

function ordersOf(cluster: TestCluster, name = "n1"): readonly string[] {
  const { id, session: current } = cluster.node(name);
  return ordersFor(cluster.state, id, current, { term: TERM, now: cluster.now }).map((order) => order.key);
}

const job = jobId(1);
const steps: readonly {
  readonly state: JobState["kind"];
  readonly progress: PartProgress["kind"];
  readonly orders: readonly string[];
  readonly reach: (cluster: TestCluster) => void;
}[] = [
  { state: "starting", progress: "assigned", orders: ["prepare 1.1"], reach: () => {} },
  { state: "starting", progress: "prepared", orders: [], reach: (it) => it.prepare(job, "n1") },
  {
    state: "running",
    progress: "started",
    orders: ["start 1.1"],
    reach: (it) => {
      it.prepare(job);
      it.start(job);
    },
  },
  {
    state: "terminating",
    progress: "exited",
    orders: ["stop 1.1"],
    reach: (it) => {
      it.prepare(job);
      it.start(job);
      it.exit(job, "n1", 1);
    },
  },
  { state: "terminating", progress: "assigned", orders: ["stop 1.1"], reach: (it) => it.cancel(job) },
  {
    state: "terminating",
    progress: "stopped",
    orders: [],
    reach: (it) => {
      it.cancel(job);
      it.stop(job, "n1");
    },
  },
  { state: "terminating", progress: "lost", orders: [], reach: (it) => it.expire("n1") },
];

describe("orders", () => {
  for (const { state, progress, orders, reach } of steps) {
    it(`of a part that is ${progress} in a job that is ${state}: ${orders.join() || "none"}`, () => {
      const cluster = placed();
      reach(cluster);
      expect(cluster.job(job).state.kind).toBe(state);
      expect(cluster.attempt(job).parts[0]?.progress.kind).toBe(progress);
      expect(ordersOf(cluster)).toEqual(orders);
    });
  }

  it("do not mention jobs without an allocation", () => {
    const cluster = placed();
    cluster.cancel(job);
    cluster.stop(job);
    expect(cluster.job(job).state.kind).toBe("cancelled");
    cluster.submit({ nodeCount: 2 });
    expect(ordersOf(cluster)).toEqual([]);
  });

  it("are only for the session on which the part was placed", () => {
    const cluster = placed();
    expect(ordersFor(cluster.state, node, session(999), { term: TERM, now: cluster.now })).toEqual([]);
    cluster.expire("n1");
    cluster.register("n1");
    expect(ordersOf(cluster)).toEqual([]);
    expect(ordersOf(cluster, "n2")).toEqual(["stop 1.1"]);
  });

  it("give a preempted gang a grace period", () => {
    const cluster = placed();
    const urgent = cluster.submit({ priority: "high" });
    const victims = [{ job, attempt: 1 }];
    cluster.must({ kind: "makeRoom", at: cluster.now, job: urgent, victims, room: [], freeAt: null });
    const [stop] = ordersFor(cluster.state, node, cluster.node("n1").session, {
      term: TERM,
      now: cluster.now,
    });
    expect(stop?.message().stop?.graceMs).toBe(NOTICE_MS);
  });

  it.each(["requeue", "cancel"])("run onPreempt on all nodes of a drained gang, until a %s", (kind) => {
    const cluster = new TestCluster();
    for (const name of ["n1", "n2"]) cluster.register(name);
    cluster.run(cluster.submit({ nodeCount: 2, onPreempt: "save" }), "n1", "n2");
    cluster.drain(["n1"], { forMs: 0 });
    cluster.must({ kind: "moveGang", at: cluster.now, job, attempt: 1 });
    expect([...ordersOf(cluster), ...ordersOf(cluster, "n2")]).toEqual(["preempt 1.1", "preempt 1.1"]);
    if (kind === "requeue")
      cluster.must({
        kind: "changeJob",
        at: cluster.now,
        requestId: "r",
        job,
        by: "alice",
        change: { kind },
      });
    else cluster.cancel(job);
    expect(ordersOf(cluster)).toEqual(["stop 1.1"]);
  });

  it("give a job 30 s to save its work, less before its deadline, and none if it failed or is killed", () => {
    const cluster = new TestCluster();
    cluster.register("n1");
    const deadline = cluster.now + 3_600_000;
    const told = (end: (job: JobId) => void): readonly unknown[] => {
      const id = cluster.submit({ deadline });
      cluster.run(id, "n1");
      end(id);
      const { session: current } = cluster.node("n1");
      const orders = ordersFor(cluster.state, node, current, { term: TERM, now: cluster.now });
      cluster.stop(id);
      return orders.map(({ key, message }) => [key.split(" ", 1)[0], message().stop?.graceMs]);
    };
    const kill = (id: JobId): void => {
      const request = { requestId: "at-once", by: "bob", now: true } as const;
      cluster.must({ kind: "cancelJob", at: cluster.now, job: id, ...request });
    };
    expect(told((id) => cluster.cancel(id))).toEqual([["stop", NOTICE_MS]]);
    expect(told((id) => cluster.exit(id, "n1", 1))).toEqual([["stop", STOP_GRACE_MS]]);
    expect(told(kill)).toEqual([["kill", 0]]);
    cluster.skip(deadline - 20_000 - cluster.now);
    let leftMs = 0;
    const late = told((id) => {
      cluster.cancel(id);
      leftMs = deadline - cluster.now;
    });
    expect(late).toEqual([["stop", leftMs - 1_000]]);
  });

  it("give a gang no longer than until a cloud ends one of its machines", () => {
    const cluster = placed();
    const endsAt = cluster.now + 60_000;
    const notice = { id: "1", endsAt };
    const fault = { kind: "eviction", reason: "gone", since: cluster.now, stopsJobs: true, notice };
    cluster.must({ kind: "registerNode", at: cluster.now, facts: { ...testFacts("n2"), faults: [fault] } });
    cluster.cancel(job);
    const graceAt = (now: number): unknown =>
      ordersFor(cluster.state, node, cluster.node("n1").session, { term: TERM, now })[0]?.message().stop
        ?.graceMs;
    expect(graceAt(endsAt - 60_000)).toBe(NOTICE_MS);
    expect(graceAt(endsAt - 20_000)).toBe(19_000);
  });

  it("end the rest of an MPI job once its ranks have ended on all nodes, unless it is being killed", () => {
    const cluster = placed();
    cluster.cancel(job);
    const ended = new Set<string>();
    const orderOf = (name: string): unknown => {
      const { id, session: current } = cluster.node(name);
      const haveRanksEnded = (on: NodeId): boolean => ended.has(on);
      const [order] = ordersFor(cluster.state, id, current, { term: TERM, now: cluster.now, haveRanksEnded });
      return [order?.key, order?.message().stop?.graceMs];
    };
    ended.add("n1");
    expect(orderOf("n1")).toEqual(["stop 1.1", NOTICE_MS]);
    ended.add("n2");
    for (const name of ["n1", "n2"]) expect(orderOf(name)).toEqual(["end 1.1", NOTICE_MS]);
    ended.delete("n2");
    cluster.stop(job, "n2");
    expect(orderOf("n1")).toEqual(["end 1.1", NOTICE_MS]);
    const request = { requestId: "at-once", by: "bob", now: true } as const;
    cluster.must({ kind: "cancelJob", at: cluster.now, job, ...request });
    expect(orderOf("n1")).toEqual(["kill 1.1", 0]);
  });

  it("carry the term, the fence and the documents of job and attempt", () => {
    const cluster = placed();
    const [order] = ordersFor(cluster.state, node, cluster.node("n1").session, {
      term: TERM,
      now: cluster.now,
    });
    const { prepare } = order?.message() ?? {};
    expect(prepare).toMatchObject({ term: TERM, jobId: 1 });
    expect(parseJobSpec(prepare?.specJson ?? "")).toEqual({ kind: "value", value: cluster.job(job).spec });
    expect(JSON.parse(prepare?.attemptJson ?? "")).toEqual(cluster.attempt(job));
    const { fence } = cluster.attempt(job);
    cluster.cancel(job);
    const [stop] = ordersFor(cluster.state, node, cluster.node("n1").session, {
      term: TERM,
      now: cluster.now,
    });
    expect(stop?.message()).toEqual({
      stop: { term: TERM, jobId: 1, attempt: 1, fence, isCurrent: true, graceMs: NOTICE_MS },
    });
  });
});

it("an order to start names the network that the gang's first node has found", () => {
  const cluster = placed();
  const interfaces = ["10.1.0.1", "10.1.0.2"].map((address) => {
    return { name: "ib0", address, cidr: "10.1.0.0/24", speedMbps: 100_000, up: true };
  });
  const survey = [{ name: "10.1.0.0/24", speedMbps: 100_000, reason: null }];
  cluster.apply(cluster.report(job, "n1", { kind: "prepared", survey, interfaces }));
  cluster.prepare(job, "n2");
  cluster.start(job);
  const [order] = ordersFor(cluster.state, nodeId("n2"), cluster.node("n2").session, {
    term: TERM,
    now: cluster.now,
  });
  expect(parseInterfaces(order?.message().start?.interfacesJson ?? "")).toMatchObject({ value: interfaces });
  cluster.exit(job, "n1", 1);
  cluster.stop(job, "n1");
  cluster.stop(job, "n2");
  expect(cluster.job(job).history).toMatchObject([{ survey }]);
});

describe("a report is new", () => {
  const exits = [] as const;
  const cases: readonly [PartProgress, readonly string[]][] = [
    [{ kind: "assigned" }, ["prepared", "refused", "exited", "stopped"]],
    [{ kind: "prepared" }, ["refused", "exited", "stopped"]],
    [{ kind: "started" }, ["refused", "exited", "stopped"]],
    [{ kind: "exited", exits }, ["refused", "stopped"]],
    [{ kind: "stopped", exits }, []],
    [{ kind: "lost", reason: "silent" }, []],
  ];
  for (const [progress, advancing] of cases) {
    it(`to a part that is ${progress.kind}: ${advancing.join(", ") || "never"}`, () => {
      const reports = [
        { kind: "prepared" },
        { kind: "refused", reason: "no port" },
        { kind: "exited", exits },
        { kind: "stopped", exits },
      ] as const;
      expect(reports.filter((report) => advancesPart(progress, report)).map(({ kind }) => kind)).toEqual(
        advancing,
      );
    });
  }

  it("to a job that has saved since: only how long the save took", () => {
    const cluster = new TestCluster();
    cluster.register("dev1");
    const id = cluster.submit();
    cluster.run(id, "dev1");
    cluster.skip(90_000);
    const saved = { kind: "saved", at: cluster.now } as const;
    cluster.must(cluster.report(id, "dev1", { ...saved, tookMs: 7 }));
    const advancing = [{}, { tookMs: 7 }, { tookMs: 8 }].map((took) =>
      advancesPart({ kind: "started" }, { ...saved, ...took }, cluster.job(id)),
    );
    expect(advancing).toEqual([false, false, true]);
  });

  it("to a part that has exited with success: a later failure, once", () => {
    const failed = [{ command: "task-2", code: 5, endedBy: "itself", reason: null }] as const;
    const report = { kind: "exited", exits: failed } as const;
    expect(advancesPart({ kind: "exited", exits }, report)).toBe(true);
    expect(advancesPart({ kind: "exited", exits: failed }, report)).toBe(false);
  });
});

it.each([
  [{}, true],
  [{ nodeCount: 2 }, false],
  [{ deadline: 2e12 }, false],
])("a job with %j starts with its report: %s", (spec, expected) => {
  const cluster = new TestCluster();
  for (const name of ["n1", "n2"]) cluster.register(name);
  expect(startsWithReport(cluster.state, cluster.submit(spec), { kind: "prepared" })).toBe(expected);
});
