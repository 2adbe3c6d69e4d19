import { describe, expect, test } from "vitest";
import { orderByArrival } from "./cycle.fixture.ts";
import { jobId, poolId, type JobId } from "../model/ids.ts";
import { findReservation } from "../model/job/job-reservation.ts";
import type { JobSpec } from "../model/job/job.ts";
import { listLiveRecords } from "../state/components.ts";
import { TestCluster, testComponents, type TestMachine } from "../state/testing/cluster.fixture.ts";
import { testPlan } from "../state/testing/machines.fixture.ts";
import { cycle } from "./cycle.ts";
import { feasibility } from "./explain/feasibility.ts";
import { STARVATION_LIMIT_MS } from "./preempt/job-reservations.ts";

const gpus = (count: number, nodeCount = 1) =>
  ({ nodeCount, shape: { kind: "share", gpus: count, slots: 1 } }) as const;
const server = (count: number, more: Partial<JobSpec> = {}) => ({ ...gpus(count), ready: "port", ...more });
const [CPUS, GPUS] = [poolId("cpus"), poolId("gpus")];

class Mesh extends TestCluster {
  constructor(nodes: number, machine: (nth: number) => TestMachine = () => ({})) {
    super();
    for (let nth = 0; nth < nodes; nth++) this.register(`n${nth}`, machine(nth));
  }

  schedule(): this {
    for (let commands; (commands = cycle(this.state, this.now, { token: () => "secret" })).length > 0;)
      for (const command of commands) this.must(command);
    return this;
  }

  /** Submits a job, and takes it as far as it gets. */
  launch(spec: Partial<JobSpec>, user = "alice"): JobId {
    const job = this.submit(spec, undefined, user);
    this.advance(job);
    return job;
  }

  advance(job: JobId): void {
    if (this.schedule().kind(job) !== "starting") return;
    for (const { id } of this.records(job)) this.prepare(id);
    this.schedule();
    for (const { id, spec, attempts: attempt } of this.records(job))
      if (spec.ready) this.must({ kind: "noteReadiness", at: this.now, job: id, attempt });
    this.schedule();
  }

  stopAll(job: JobId): void {
    for (const { id } of this.records(job)) this.stop(id);
  }

  records(job: JobId) {
    return listLiveRecords(this.state, this.job(job));
  }

  kind(job: JobId): string {
    return this.job(job).state.kind;
  }

  nodesOf(job: JobId): string[] {
    return this.records(job).map(({ id }) =>
      this.attempt(id)
        .parts.map(({ node }) => node)
        .join("+"),
    );
  }

  rent(pool: string, most: number, gpusEach: number): void {
    const plan = testPlan({ pool: poolId(pool), dedicated: { least: 0, most } });
    this.must({
      kind: "createPool",
      at: this.now,
      requestId: pool,
      plan: { ...plan, machine: { ...plan.machine, gpus: gpusEach } },
    });
  }

  get machines(): string[] {
    return [...this.state.cloud.machines.values()]
      .filter(({ state }) => state.kind !== "unwanted")
      .map(({ pool }) => pool)
      .toSorted();
  }
}

const PAIR = { gen: server(8), train: gpus(8) };
/** Two nodes take these only as 5, 3 and 4, 2, 2. */
const TIGHT = { a: server(5), b: server(4), c: server(3), d: server(2), train: gpus(2) };

describe("placing", () => {
  test("two jobs on a pool that holds one and a half run one after the other", () => {
    const mesh = new Mesh(3);
    const [first, second] = [mesh.launch(testComponents(PAIR)), mesh.launch(testComponents(PAIR))];
    expect([mesh.kind(first), mesh.kind(second)]).toEqual(["running", "queued"]);
    expect([...mesh.state.activeJobs()]).toHaveLength(2);
    mesh.exit(first, mesh.nodesOf(first)[0]!);
    mesh.stopAll(first);
    mesh.advance(second);
    expect([mesh.kind(first), mesh.kind(second)]).toEqual(["succeeded", "running"]);
  });

  test("a server and a trainer share the eight GPUs of one node", () => {
    const mesh = new Mesh(1);
    const job = mesh.launch(testComponents({ gen: server(4), train: gpus(4) }));
    const held = mesh.records(job).flatMap(({ id }) => mesh.attempt(id).parts.flatMap((part) => part.gpus));
    expect(new Set(held).size).toBe(8);
  });

  test.each([false, true])("a job that fits the empty pool is placed there, with spread: %s", (spread) => {
    const mesh = new Mesh(2);
    const spec = testComponents(TIGHT, spread ? { spread } : {});
    expect(feasibility(mesh.state, spec)).toEqual([]);
    expect(mesh.kind(mesh.launch(spec))).toBe("running");
  });

  test("components stay in one rack if they can", () => {
    const mesh = new Mesh(4, (nth) => ({ labels: [`rack=${nth % 2}`] }));
    const nodes = mesh.nodesOf(mesh.launch(testComponents(PAIR)));
    expect(nodes.toSorted()).toEqual(["n0", "n2"]);
  });
});

describe("the submit refuses", () => {
  test.each([
    [{ gen: server(9), train: gpus(1) }, "components.gen.gpus", "at most 8"],
    [{ a: server(5), b: server(5), train: gpus(5) }, "components", "2 nodes with 16 GPUs"],
    [{ gen: server(8), train: gpus(6) }, "components", "at most 12: the quota"],
  ])("components that can never run: %#", (components, path, allowed) => {
    const mesh = new Mesh(2);
    const quota = { workspace: "default", pool: poolId("default"), gpus: 12 };
    mesh.must({ kind: "setQuota", at: mesh.now, requestId: "quota", quota });
    expect(feasibility(mesh.state, testComponents(components))).toMatchObject([
      { path, allowed: expect.stringContaining(allowed) },
    ]);
  });
});

describe("preemption", () => {
  test("nobody is preempted for components unless all of them can start", () => {
    const mesh = new Mesh(2);
    const [low, high] = [
      mesh.launch({ ...gpus(8), priority: "low" }),
      mesh.launch({ ...gpus(8), priority: "high" }),
    ];
    const job = mesh.launch(testComponents(PAIR));
    expect(mesh.kind(low)).toBe("running");
    mesh.cancel(high);
    expect(mesh.schedule().kind(low)).toBe("terminating");
    for (const victim of [low, high]) mesh.stop(victim);
    mesh.advance(job);
    expect([mesh.kind(job), mesh.kind(low)]).toEqual(["running", "queued"]);
  });

  test("a job that needs a server's node stops all components, which cost their sum", () => {
    const mesh = new Mesh(4);
    const job = mesh.launch(testComponents({ gen: server(8), train: gpus(1) }, { priority: "low" }));
    const plain = mesh.launch({ ...gpus(8), priority: "low" });
    mesh.launch({ ...gpus(8), priority: "high" });
    mesh.skip(3_600_000);
    mesh.launch(gpus(8));
    expect([mesh.kind(job), mesh.kind(plain)]).toEqual(["running", "terminating"]);
    mesh.launch(gpus(8));
    expect(mesh.records(job).map(({ state }) => state.kind)).toEqual(["terminating", "terminating"]);
  });

  test("a main component in another pool does not protect its sidecars from fair share", () => {
    const mesh = new Mesh(3, (nth) => (nth === 0 ? { pool: CPUS, gpus: 0 } : { pool: GPUS }));
    const rules = { defaults: {}, limits: {}, preemption: { minRunSeconds: 0 } };
    mesh.must({
      kind: "setPool",
      at: mesh.now,
      requestId: "fair",
      pool: GPUS,
      setupTask: null,
      healthChecks: [],
      rules,
    });
    const spec = testComponents(
      { driver: { ...gpus(0), pool: CPUS }, workers: server(8, { pool: GPUS }) },
      { savesOnNotice: true, workingDirectory: "/nfs/run" },
    );
    const jobs = [mesh.launch(spec), mesh.launch(spec)];
    mesh.launch({ ...gpus(8), pool: GPUS }, "bob");
    mesh.skip(3_600_000);
    mesh.schedule();
    expect(jobs.map((job) => mesh.kind(job)).toSorted()).toEqual(["running", "terminating"]);
  });

  test("small jobs do not starve components that fit only tightly", () => {
    const mesh = new Mesh(2);
    orderByArrival(mesh);
    const small = Array.from({ length: 4 }, (_, nth) =>
      mesh.launch({ ...gpus(4), maxRunSeconds: 3_600 * (1 + (nth % 2)) }, "carol"),
    );
    const job = mesh.launch(testComponents(TIGHT));
    mesh.skip(STARVATION_LIMIT_MS);
    const later = mesh.launch(gpus(1), "bob");
    expect(findReservation(mesh.job(job))?.parts).toHaveLength(5);
    for (const one of small) {
      mesh.cancel(one);
      mesh.stop(one);
      mesh.advance(job);
    }
    expect([mesh.kind(job), mesh.kind(later)]).toEqual(["running", "queued"]);
  });
});

describe("autoscaling", () => {
  const spec = testComponents({ reward: server(0, { pool: CPUS }), train: { ...gpus(8, 2), pool: GPUS } });
  const rented = (most: number): Mesh => {
    const mesh = new Mesh(1);
    mesh.rent("cpus", 3, 0);
    mesh.rent("gpus", most, 8);
    return mesh;
  };

  test("each pool orders the machines of its own components", () => {
    const mesh = rented(3);
    const job = mesh.launch(spec);
    expect(mesh.machines).toEqual(["cpus", "gpus", "gpus"]);
    for (const { name, pool } of mesh.state.cloud.machines.values()) {
      mesh.must({ kind: "noteMachine", at: mesh.now, machine: name, is: "made" });
      mesh.register(name, { pool, gpus: pool === GPUS ? 8 : 0 });
    }
    mesh.advance(job);
    expect([mesh.kind(job), mesh.machines]).toEqual(["running", ["cpus", "gpus", "gpus"]]);
  });

  test("none is ordered for a job of which one component cannot get its machines", () => {
    const mesh = rented(3);
    mesh.launch(spec);
    mesh.launch(spec);
    expect(mesh.machines).toEqual(["cpus", "gpus", "gpus"]);
    const alone = rented(1);
    alone.launch(spec);
    expect(alone.machines).toEqual([]);
  });

  test("none is kept while the provider of another pool has no machines", () => {
    const mesh = rented(2);
    const job = mesh.launch(spec);
    const inPool = (pool: string) =>
      [...mesh.state.cloud.machines.values()].filter((one) => one.pool === pool);
    const [{ name: machine }] = inPool(CPUS) as [ReturnType<typeof inPool>[0]];
    mesh.must({ kind: "noteMachine", at: mesh.now, machine, is: "made" });
    mesh.register(machine, { pool: CPUS, gpus: 0 });
    let [orders, minutesKept] = [0, 0];
    for (let minute = 0; minute < 240; minute++) {
      for (const { name, state } of inPool(GPUS)) {
        orders++;
        const problem = { kind: "capacity", message: "none left" } as const;
        if (state.kind === "asked")
          mesh.must({ kind: "giveUpMachine", at: mesh.now, machine: name, reason: "refused", problem });
        mesh.must({ kind: "forgetMachine", at: mesh.now, machine: name });
      }
      mesh.skip(60_000);
      if (mesh.schedule().machines.includes(CPUS)) minutesKept++;
    }
    expect(orders).toBeGreaterThan(10);
    expect(minutesKept).toBeLessThanOrEqual(testPlan().idleSeconds / 60 + 1);
    expect(mesh.kind(job)).toBe("queued");
  });

  test("a pool whose machines cannot take their component counts that, and the other pool does not", () => {
    const mesh = rented(2);
    mesh.launch(spec);
    for (const { name, pool } of mesh.state.cloud.machines.values()) {
      mesh.must({ kind: "noteMachine", at: mesh.now, machine: name, is: "made" });
      mesh.register(name, { pool, ...(pool === GPUS ? { foreign: [0] } : { gpus: 0 }) });
    }
    for (let minute = 0; minute < 30; minute++) mesh.schedule().skip(60_000);
    const blamed = mesh.log.flatMap((one) =>
      one.kind === "giveUpMachine" && one.failed ? one.machine.slice(0, 4) : [],
    );
    expect(new Set(blamed)).toEqual(new Set([GPUS]));
  });

  test("an urgent job preempts for one component, and then rents for the other", () => {
    const mesh = new Mesh(1);
    mesh.rent("cpus", 1, 0);
    const low = mesh.launch({ ...gpus(8), priority: "low" });
    const job = mesh.launch(testComponents({ reward: server(0, { pool: CPUS }), train: gpus(8) }));
    mesh.stop(low);
    expect([mesh.schedule().kind(low), mesh.machines]).toEqual(["queued", ["cpus"]]);
    for (const { name } of mesh.state.cloud.machines.values()) mesh.register(name, { pool: CPUS, gpus: 0 });
    mesh.advance(job);
    expect(mesh.kind(job)).toBe("running");
  });

  test.each([0, 72])(
    "after %i hours without a cycle, a job preempts ever more rarely for machines that do not come",
    (hours) => {
      const mesh = new Mesh(1);
      mesh.rent("cpus", 1, 0);
      const low = mesh.launch({ ...gpus(8), priority: "low" });
      const job = mesh.submit(testComponents({ reward: server(0, { pool: CPUS }), train: gpus(8) }));
      const problem = { kind: "capacity", message: "none left" } as const;
      const stops = [];
      for (let hour = 0; hour < 12; hour++) {
        if (mesh.schedule().kind(low) === "terminating") {
          stops.push(hour);
          mesh.stop(low);
        }
        for (const { name: machine } of mesh.schedule().state.cloud.machines.values()) {
          mesh.must({ kind: "giveUpMachine", at: mesh.now, machine, reason: "refused", problem });
          mesh.must({ kind: "forgetMachine", at: mesh.now, machine });
        }
        mesh.advance(low);
        mesh.skip(3_700_000 + (hour === 0 ? hours * 3_600_000 : 0));
      }
      expect([stops, mesh.kind(job)]).toEqual([[0, 1, 4], "queued"]);
    },
  );

  test("no GPUs stay idle for components whose pool cannot rent enough now", () => {
    const mesh = rented(2);
    const long = mesh.launch({ ...gpus(8), pool: GPUS });
    for (const { name } of mesh.state.cloud.machines.values()) mesh.register(name, { pool: GPUS });
    mesh.advance(long);
    mesh.launch(testComponents({ gen: server(8), train: { ...gpus(8, 2), pool: GPUS } }));
    mesh.skip(STARVATION_LIMIT_MS);
    expect(mesh.kind(mesh.schedule().launch({ ...gpus(8), priority: "low" }))).toBe("running");
  });

  test("a component in a busy pool reserves its nodes, and then the others get their machines", () => {
    const mesh = new Mesh(1);
    orderByArrival(mesh);
    mesh.rent("cpus", 1, 0);
    const small = [mesh.launch(gpus(4), "carol"), mesh.launch(gpus(4), "carol")];
    const job = mesh.launch(testComponents({ reward: server(0, { pool: CPUS }), train: gpus(8) }));
    mesh.skip(STARVATION_LIMIT_MS);
    const later = mesh.launch(gpus(4), "bob");
    for (const one of small) {
      expect(mesh.machines).toEqual([]);
      mesh.cancel(one);
      mesh.stop(one);
      mesh.schedule();
    }
    const [{ name }] = [...mesh.state.cloud.machines.values()] as [never];
    mesh.register(name, { pool: CPUS, gpus: 0 });
    mesh.advance(job);
    expect([mesh.kind(job), mesh.kind(later)]).toEqual(["running", "queued"]);
  });
});

test("components that one disk cannot hold together fail, and are not tried for ever", () => {
  const mesh = new Mesh(1);
  const job = mesh.submit(testComponents({ gen: server(4), train: gpus(4) }));
  const refusal = { kind: "refused", reason: "no space", neededBytes: 30, outage: "storage" } as const;
  for (let tries = 0; tries < 2; tries++) {
    mesh.schedule().must(mesh.report(jobId(job + 1), "n0", refusal));
    mesh.stop(job);
    mesh.schedule().must({ kind: "noteDiskSpace", at: mesh.now, node: mesh.node("n0").id, bytes: 40 });
  }
  expect(mesh.job(job).state).toMatchObject({
    kind: "failed",
    reason: expect.stringContaining("component gen: no space"),
  });
});
