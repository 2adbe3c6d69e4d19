import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { explainStays } from "./autoscale/stays.ts";
import { cycle, nextDue } from "./cycle.ts";
import { explainWait } from "./explain/wait.ts";
import { feasibility } from "./explain/feasibility.ts";
import { JOIN_MS_MAX, type Machine } from "../model/pool/machine.ts";
import type { PoolPlan } from "../model/pool/pool-plan.ts";
import { nodeId, poolId, type JobId, type NodeId } from "../model/ids.ts";
import { TestCluster, testFacts, testSpec } from "../state/testing/cluster.fixture.ts";
import { testPlan } from "../state/testing/machines.fixture.ts";
import { Visibility } from "../state/visibility.ts";
import { missingToolFindings } from "./explain/findings/missing-tools.ts";

const gpus = poolId("gpus");

/** A mesh of one node without GPUs, with a pool that makes machines of 8 GPUs. */
class Cloud extends TestCluster {
  constructor(plan: Partial<PoolPlan> = {}) {
    super();
    this.register("dev1", { gpus: 0 });
    this.must({ kind: "createPool", at: this.now, requestId: "create", plan: testPlan(plan) });
  }

  get machines(): readonly Machine[] {
    return [...this.state.cloud.machines.values()];
  }

  /** Lets the leader decide until it has nothing more to do. */
  settle(): void {
    for (let rounds = 0; rounds < 50; rounds += 1) {
      const commands = cycle(this.state, this.now, { token: () => "secret" });
      if (commands.length === 0) return;
      for (const command of commands) this.must({ ...command, at: this.now });
    }
    throw new Error("the cycle does not come to rest");
  }

  /** The provider makes everything that it is asked for, and the machines join. */
  provide(gpusEach = 8): void {
    for (const { name, state } of this.machines) {
      if (state.kind !== "asked") continue;
      this.must({ kind: "noteMachine", at: this.now, machine: name, is: "made" });
      this.register(name, { pool: "gpus", gpus: gpusEach });
    }
    this.settle();
  }

  /** The provider deletes what is given up, and the mesh forgets it. */
  takeAway(): void {
    for (const { name, state } of this.machines) {
      if (state.kind !== "unwanted") continue;
      if (this.state.nodes.has(name)) this.must({ kind: "forgetNode", at: this.now, node: name });
      this.must({ kind: "forgetMachine", at: this.now, machine: name });
    }
  }

  gang(nodeCount: number, each = 8): JobId {
    return this.submit({ pool: gpus, nodeCount, shape: { kind: "share", gpus: each, slots: 0 } });
  }

  finish(job: JobId): void {
    this.prepare(job);
    this.settle();
    for (const { node } of this.attempt(job).parts) this.exit(job, node);
    this.stop(job);
  }

  /** The node dev1 gets the job's results. */
  copyFiles(job: JobId): void {
    for (const { attempt, node } of this.state.files.copied.get(job)?.parts ?? []) {
      const part = { job, attempt, node, holders: [node, nodeId("dev1")] };
      this.must({ kind: "noteResultCopy", at: this.now, part });
    }
  }

  why(job: JobId): string {
    return explainWait(this.state, job, this.now)?.summary ?? "";
  }
}

describe("a pool", () => {
  it("gets a machine for a job whose reservation was on a machine that is lost", () => {
    const cloud = new Cloud();
    const shape = { kind: "share", gpus: 8, slots: 0 } as const;
    const low = cloud.submit({ pool: gpus, shape, priority: "low" });
    cloud.settle();
    cloud.provide();
    // The loss of a machine on probation would make the pool back off.
    cloud.must({ kind: "noteMachine", at: cloud.now, machine: cloud.machines[0]!.name, is: "proven" });
    const urgent = cloud.submit({ pool: gpus, shape, priority: "high" });
    cloud.settle();
    expect(cloud.job(urgent).state).toMatchObject({ room: [{ node: "gpus-mesh-1" }] });
    cloud.cancel(low);
    cloud.expire("gpus-mesh-1");
    cloud.settle();
    cloud.provide();
    expect(cloud.attempt(urgent).parts).toMatchObject([{ node: "gpus-mesh-2" }]);
  });

  it("gets the machines that a gang needs, and gives them back once they are idle", () => {
    const cloud = new Cloud();
    const job = cloud.gang(3);
    cloud.settle();
    expect(cloud.machines.map(({ name }) => name)).toEqual(["gpus-mesh-1", "gpus-mesh-2", "gpus-mesh-3"]);
    expect(cloud.why(job)).toMatch(/; 3 machines are on their way$/);
    cloud.provide();
    expect(cloud.job(job).state.kind).toBe("starting");
    expect(cloud.node("gpus-mesh-1").vote).toBe("barred");
    cloud.finish(job);
    cloud.settle();
    expect(cloud.machines.map(({ state }) => state.kind)).toEqual(["joined", "joined", "joined"]);
    const due = nextDue(cloud.state, cloud.now) ?? 0;
    expect(due - cloud.now).toBeGreaterThan(290_000);
    cloud.skip(300_000);
    cloud.settle();
    expect(cloud.machines.map(({ state }) => state.kind)).toEqual(["joined", "joined", "joined"]);
    cloud.copyFiles(job);
    cloud.settle();
    expect(cloud.machines.map(({ state }) => state.kind)).toEqual(["unwanted", "unwanted", "unwanted"]);
    cloud.takeAway();
    expect([...cloud.state.nodes.keys()]).toEqual(["dev1"]);
    cloud.gang(1);
    cloud.settle();
    expect(cloud.machines.map(({ name }) => name)).toEqual(["gpus-mesh-4"]);
  });

  it("orders the next machine while a job that has to move still saves, and only that one", () => {
    const cloud = new Cloud();
    const job = cloud.gang(2);
    cloud.settle();
    cloud.provide();
    cloud.prepare(job);
    cloud.settle();
    cloud.drain(["gpus-mesh-1"], { forMs: 0 });
    cloud.settle();
    expect([cloud.job(job).state.kind, cloud.machines.length]).toEqual(["terminating", 3]);
    cloud.stop(job);
    cloud.settle();
    cloud.provide();
    expect(cloud.machines).toHaveLength(3);
    expect(cloud.attempt(job).parts.map(({ node }) => node)).toEqual(["gpus-mesh-2", "gpus-mesh-3"]);
  });

  it("makes nothing for a gang that is too large for it, and puts small jobs together", () => {
    const cloud = new Cloud();
    cloud.must({
      kind: "setPool",
      at: cloud.now,
      requestId: "choice",
      pool: gpus,
      setupTask: null,
      healthChecks: [],
      order: "arrival",
    });
    const large = cloud.gang(4);
    for (let nth = 0; nth < 8; nth += 1) cloud.gang(1, 2);
    cloud.settle();
    expect(cloud.machines).toHaveLength(4);
    cloud.cancel(large);
    cloud.settle();
    // Two of the four are enough for eight jobs of two GPUs each.
    expect(cloud.machines.filter(({ idleSince }) => idleSince !== null)).toHaveLength(2);
    expect(feasibility(cloud.state, testSpec({ pool: gpus, nodeCount: 4 }))).toEqual([]);
    expect(feasibility(cloud.state, testSpec({ pool: gpus, nodeCount: 5 }))).toMatchObject([
      { path: "nodes", found: "5" },
    ]);
    expect(
      feasibility(cloud.state, testSpec({ pool: gpus, shape: { kind: "share", gpus: 9, slots: 0 } })),
    ).toMatchObject([{ path: "gpus", found: "9" }]);
  });

  it("always has its fewest, and takes spot machines before others", () => {
    const cloud = new Cloud({ dedicated: { least: 1, most: 2 }, spot: { least: 0, most: 2 } });
    cloud.settle();
    expect(cloud.machines.map(({ spot }) => spot)).toEqual([false]);
    cloud.gang(4);
    cloud.settle();
    expect(cloud.machines.filter(({ spot }) => spot)).toHaveLength(2);
  });

  it("waits after a failure, twice as long after each, and says so", () => {
    const cloud = new Cloud();
    cloud.must({
      kind: "setPool",
      at: cloud.now,
      requestId: "choice",
      pool: gpus,
      setupTask: null,
      healthChecks: [],
      preemption: "priority",
    });
    const job = cloud.gang(1);
    const pauses: number[] = [];
    for (let times = 0; times < 3; times += 1) {
      cloud.settle();
      const [machine] = cloud.machines;
      const problem = { kind: "capacity", message: "no A100 in westeurope" } as const;
      const at = cloud.now;
      cloud.must({ kind: "giveUpMachine", at, machine: machine!.name, reason: "", problem });
      cloud.takeAway();
      cloud.settle();
      expect(cloud.machines).toEqual([]);
      expect(cloud.why(job)).toContain("gets no machines from test (no capacity: no A100 in westeurope)");
      const due = nextDue(cloud.state, cloud.now) ?? 0;
      pauses.push(due - at);
      cloud.skip(due - cloud.now);
    }
    expect(pauses).toEqual([60_000, 120_000, 240_000]);
  });

  it.each([
    ["spot", { dedicated: { least: 0, most: 4 }, spot: { least: 0, most: 4 } }],
    ["dedicated", { dedicated: { least: 1, most: 4 }, spot: { least: 0, most: 4 } }],
  ] as const)("makes machines of the other kind while its provider has no %s ones", (kind, plan) => {
    const cloud = new Cloud(plan);
    if (kind === "spot") cloud.gang(2);
    cloud.settle();
    const problem = { kind: "capacity", message: "no A100" } as const;
    const isSpot = kind === "spot";
    expect(new Set(cloud.machines.map(({ spot }) => spot))).toEqual(new Set([isSpot]));
    for (const { name: machine } of cloud.machines)
      cloud.must({ kind: "giveUpMachine", at: cloud.now, machine, reason: "", problem });
    cloud.takeAway();
    const job = cloud.gang(2);
    cloud.settle();
    expect(new Set(cloud.machines.map(({ spot }) => spot))).toEqual(new Set([!isSpot]));
    expect(cloud.why(job)).toContain(`gets no ${kind} machines from test (no capacity: no A100)`);
  });

  it("waits no longer because several machines of one order fail", () => {
    const cloud = new Cloud();
    cloud.gang(4);
    cloud.settle();
    const problem = { kind: "quota", message: "8 GPUs" } as const;
    for (const { name: machine } of cloud.machines)
      cloud.must({ kind: "giveUpMachine", at: cloud.now, machine, reason: "", problem });
    const { since, until } = cloud.state.cloud.plans.get(gpus)!.trouble!;
    expect(until - since).toBeLessThan(310_000);
  });

  it("tells a job how long the last machines took", () => {
    const cloud = new Cloud();
    cloud.gang(1);
    cloud.settle();
    cloud.skip(180_000);
    cloud.provide();
    const job = cloud.gang(2);
    cloud.settle();
    expect(cloud.why(job)).toMatch(/; 2 machines are on their way, expected in about 3 minutes$/);
    cloud.skip(240_000);
    expect(cloud.why(job)).toMatch(/way, taking longer than recent machines, which took 3 minutes$/);
  });

  it("replaces a machine that never joins", () => {
    const cloud = new Cloud();
    cloud.gang(1);
    cloud.settle();
    cloud.must({ kind: "noteMachine", at: cloud.now, machine: cloud.machines[0]!.name, is: "made" });
    cloud.settle();
    cloud.skip(JOIN_MS_MAX);
    cloud.settle();
    expect(cloud.machines).toMatchObject([{ state: { kind: "unwanted", reason: "it did not join" } }]);
    expect(cloud.state.cloud.plans.get(gpus)?.failures).toMatchObject({ rounds: 1 });
  });

  it("goes with its machines, and its jobs are queued again only if users say so", () => {
    const cloud = new Cloud();
    const job = cloud.gang(2);
    cloud.settle();
    cloud.provide();
    const remove = (atOnce: boolean): void => {
      cloud.must({ kind: "deletePool", at: cloud.now, requestId: `delete-${atOnce}`, pool: gpus, atOnce });
      cloud.settle();
    };
    remove(false);
    expect(cloud.machines.map(({ state }) => state.kind)).toEqual(["joined", "joined"]);
    remove(true);
    expect(cloud.job(job).state.kind).toBe("terminating");
    cloud.stop(job);
    cloud.takeAway();
    expect(cloud.state.cloud.plans.size).toBe(0);
    expect(cloud.job(job).state.kind).toBe("queued");
  });

  it("keeps what users have promoted", () => {
    const cloud = new Cloud();
    const job = cloud.gang(1);
    cloud.settle();
    cloud.provide();
    cloud.finish(job);
    const node = cloud.machines[0]!.name;
    cloud.must({ kind: "setVote", at: cloud.now, requestId: "promote", node, vote: "preferred" });
    cloud.skip(900_000);
    cloud.settle();
    expect(cloud.machines.map(({ state }) => state.kind)).toEqual(["joined"]);
  });

  it("comes to rest for any queue, and then every gang that fits the pool runs", async () => {
    const gang = fc.record({ nodes: fc.integer({ min: 1, max: 5 }), each: fc.integer({ min: 1, max: 8 }) });
    await fc.assert(
      fc.property(fc.array(gang, { minLength: 1, maxLength: 8 }), (gangs) => {
        const cloud = new Cloud();
        const jobs = gangs.map(({ nodes, each }) => cloud.gang(nodes, each));
        for (const job of jobs) {
          cloud.settle();
          cloud.provide();
          cloud.takeAway();
          expect(cloud.machines.length).toBeLessThanOrEqual(4);
          for (const one of jobs) if (cloud.job(one).state.kind === "starting") cloud.finish(one);
          expect(job).toBeGreaterThan(0);
        }
        const left = jobs.filter((job) => cloud.job(job).state.kind !== "succeeded");
        expect(left.map((job) => cloud.job(job).spec.nodeCount)).toEqual(
          gangs.map(({ nodes }) => nodes).filter((nodes) => nodes > 4),
        );
      }),
      { numRuns: 50 },
    );
  });
});

describe("a pool whose machines fail", () => {
  const hardware = { pool: "gpus" };
  const faulty = (kind: string, reason: string) => (cloud: Cloud, name: NodeId) => {
    cloud.register(name, hardware);
    const facts = {
      ...testFacts(name, hardware),
      faults: [{ kind, reason, since: cloud.now, stopsJobs: true }],
    };
    cloud.must({ kind: "registerNode", at: cloud.now, facts });
  };
  const boots: Record<string, (cloud: Cloud, name: NodeId) => void> = {
    "set-up task ended with 3": faulty("setup", "set-up task ended with 3"),
    "health check disk": faulty("check", "health check disk"),
    "0 of 8 working GPUs": (cloud, name) => cloud.register(name, { ...hardware, gpus: 0 }),
    "7 of 8 working GPUs": (cloud, name) => cloud.register(name, { ...hardware, sick: [0] }),
    "did not join": () => undefined,
    "provider no longer has it": (cloud, machine) =>
      cloud.must({ kind: "forgetMachine", at: cloud.now, machine }),
    "node was lost": (cloud, name) => {
      cloud.register(name, hardware);
      cloud.expire(name);
    },
  };

  /** Lets hours pass, and returns the number of machines ordered. */
  function ordered(cloud: Cloud, boot: (typeof boots)[string]): number | undefined {
    for (let round = 0; round < 30; round += 1) {
      cloud.settle();
      for (const { name } of cloud.machines.filter(({ state }) => state.kind === "asked")) {
        cloud.must({ kind: "noteMachine", at: cloud.now, machine: name, is: "made" });
        boot(cloud, name);
      }
      cloud.settle();
      cloud.takeAway();
      cloud.skip(400_000);
    }
    return cloud.state.mesh?.newestMachine;
  }

  it("gives a machine time for its GPUs, whose services may start after the daemon", () => {
    const cloud = new Cloud();
    const job = cloud.gang(1);
    cloud.settle();
    cloud.provide(0);
    cloud.skip(120_000);
    cloud.settle();
    expect(cloud.machines.map(({ probation }) => probation?.failure)).toEqual([undefined]);
    cloud.register(cloud.machines[0]?.name as NodeId, hardware);
    cloud.settle();
    expect(cloud.job(job).state.kind).toBe("starting");
  });

  it.each(Object.entries(boots))("stops after three rounds, says '%s', and can be resumed", (cause, boot) => {
    const cloud = new Cloud();
    const job = cloud.gang(2);
    expect(ordered(cloud, boot)).toBe(6);
    expect(cloud.machines).toEqual([]);
    expect(cloud.why(job)).toMatch(new RegExp(`${cause}.*gpumesh pool resume gpus`));
    cloud.must({ kind: "resumeNodes", at: cloud.now, requestId: "resume", nodes: [], pool: gpus });
    cloud.settle();
    cloud.provide();
    expect(cloud.job(job).state.kind).toBe("starting");
  });

  it.each(Object.entries(boots))("stops replacing its fewest after '%s'", (_, boot) => {
    expect(ordered(new Cloud({ dedicated: { least: 1, most: 1 } }), boot)).toBe(3);
  });

  describe("because their container engine does not answer", () => {
    const shape = { kind: "share", gpus: 8, slots: 0 } as const;
    const submit = (cloud: Cloud, nodeCount = 1) =>
      cloud.submit({ pool: gpus, nodeCount, shape, container: { image: "train" } });
    const refusal = { kind: "refused", reason: "no answer", outage: "engine" } as const;

    /** One node refuses each attempt. Returns how many machines were ordered. */
    function refuseFor(cloud: Cloud, jobs: readonly JobId[], seconds: number): number {
      let count = 0;
      for (let step = 0; step < seconds / 10; step++) {
        cloud.settle();
        for (const { name, state } of cloud.machines) {
          if (state.kind !== "asked") continue;
          count += 1;
          cloud.must({ kind: "noteMachine", at: cloud.now, machine: name, is: "made" });
          cloud.register(name, { pool: "gpus" });
        }
        cloud.settle();
        for (const job of jobs) {
          if (cloud.job(job).state.kind !== "starting") continue;
          cloud.must(cloud.report(job, cloud.attempt(job).parts[0]!.node, refusal));
          if (cloud.job(job).state.kind === "terminating") cloud.stop(job);
        }
        cloud.takeAway();
        cloud.skip(10_000);
      }
      return count;
    }

    it.each([15, 300, 600])("stops after three machines, with %i s of idle time", (idleSeconds) => {
      const cloud = new Cloud({ idleSeconds });
      expect(refuseFor(cloud, [submit(cloud)], 10_000)).toBe(3);
      expect(cloud.machines).toEqual([]);
    });

    it.each([[[1, 1]], [[1, 1, 1, 1]], [[2]], [[4]], [[1, 3]]])(
      "keeps none for jobs of %j nodes",
      (sizes) => {
        const cloud = new Cloud({ idleSeconds: 300 });
        const jobs = sizes.map((nodeCount) => submit(cloud, nodeCount));
        expect(refuseFor(cloud, jobs, 10_000)).toBeLessThanOrEqual(12);
        expect(cloud.machines).toEqual([]);
      },
    );

    it("keeps none that was ordered for a cancelled job", () => {
      const cloud = new Cloud({ idleSeconds: 300 });
      const first = submit(cloud);
      refuseFor(cloud, [first], 60);
      cloud.cancel(first);
      expect(refuseFor(cloud, [submit(cloud)], 10_000)).toBe(2);
      expect(cloud.machines).toEqual([]);
    });

    it("keeps none that was ordered for its minimum", () => {
      const cloud = new Cloud({ dedicated: { least: 1, most: 1 } });
      refuseFor(cloud, [], 60);
      expect(refuseFor(cloud, [submit(cloud)], 10_000)).toBe(2);
      expect(cloud.machines).toEqual([]);
    });

    it("proves one whose engine only starts late", () => {
      const cloud = new Cloud({ idleSeconds: 300 });
      const job = submit(cloud);
      refuseFor(cloud, [job], 120);
      refuseFor(cloud, [], 120);
      cloud.prepare(job);
      expect(refuseFor(cloud, [], 600)).toBe(0);
      expect(cloud.machines.map(({ probation }) => probation)).toEqual([undefined]);
    });

    it("gives up a proven one above its minimum", () => {
      const cloud = new Cloud({ idleSeconds: 3_600 });
      const plain = cloud.gang(1);
      refuseFor(cloud, [], 700);
      cloud.cancel(plain);
      cloud.stop(plain);
      expect(cloud.machines.map(({ probation }) => probation)).toEqual([undefined]);
      expect(refuseFor(cloud, [submit(cloud)], 10_000)).toBe(3);
      expect(cloud.machines).toEqual([]);
    });

    it("proves one whose job was held after a short outage", () => {
      const cloud = new Cloud({ idleSeconds: 3_600 });
      const job = submit(cloud);
      refuseFor(cloud, [job], 80);
      cloud.must({
        kind: "changeJob",
        at: cloud.now,
        requestId: "hold",
        job,
        by: "admin",
        change: { kind: "hold" },
      });
      refuseFor(cloud, [], 700);
      expect(cloud.machines.map(({ probation }) => probation)).toEqual([undefined]);
    });

    it("forgets a short outage", () => {
      const cloud = new Cloud({ dedicated: { least: 1, most: 1 } });
      const first = submit(cloud);
      refuseFor(cloud, [first], 80);
      cloud.cancel(first);
      refuseFor(cloud, [], 700);
      expect(cloud.machines.map(({ probation }) => probation)).toEqual([undefined]);
      expect(refuseFor(cloud, [submit(cloud)], 80)).toBe(0);
      expect(explainStays(cloud.state, cloud.now).size).toBe(0);
    });

    it("keeps a proven one of its minimum, and warns until a job starts there", () => {
      const cloud = new Cloud({ dedicated: { least: 1, most: 1 } });
      const warnings = () => [...explainStays(cloud.state, cloud.now).values()];
      refuseFor(cloud, [], 700);
      const job = submit(cloud);
      expect(refuseFor(cloud, [job], 1_000)).toBe(0);
      expect(warnings()).toMatchObject([
        { grade: "warning", what: expect.stringContaining("no answer") as string },
      ]);
      refuseFor(cloud, [], 400);
      cloud.prepare(job);
      expect(warnings()).toEqual([]);
    });
  });

  describe.each([
    ["shared", "apt-get install sshfs", { shared: true, sharedWorkingDirectory: true }],
    ["container", "apt-get install docker.io", { container: { image: "train" } }],
    ["nfs", "dnf install nfs-utils", { volumes: [{ path: "in", kind: "nfs", source: "server:/" }] }],
  ] as const)("for lack of the tool for '%s'", (kind, missing, needs) => {
    function start(plan: Partial<PoolPlan> = {}) {
      const cloud = new Cloud(plan);
      const job = cloud.submit({ pool: gpus, nodeCount: 2, ...needs });
      const boot = (_: Cloud, name: NodeId) =>
        cloud.register(name, { pool: "gpus", volumes: [{ kind, missing }] });
      return { cloud, job, boot, count: ordered(cloud, boot) };
    }

    it("rents two gangs, names the cure, and tries again when it is resumed", () => {
      const { cloud, job, boot, count } = start();
      expect(count).toBe(4);
      expect(cloud.machines).toEqual([]);
      expect(cloud.why(job)).toContain(missing);
      expect(cloud.why(job).includes("--no-shared")).toBe(kind === "shared");
      const visibility = Visibility.forUser(cloud.state, { role: "owner" });
      const [finding] = missingToolFindings({ view: cloud.state, visibility, now: cloud.now });
      expect(finding?.what).toContain(missing);
      cloud.must({ kind: "resumeNodes", at: cloud.now, requestId: "resume", nodes: [], pool: gpus });
      expect(ordered(cloud, boot)).toBe(8);
    });

    it.each([1, 4])("replaces a single such machine for a gang of %i", (nodeCount) => {
      const cloud = new Cloud({ dedicated: { least: 0, most: 8 } });
      const job = cloud.submit({ pool: gpus, nodeCount, ...needs });
      let boots = 0;
      ordered(cloud, (_, name) =>
        cloud.register(name, { pool: "gpus", volumes: ++boots === 1 ? [{ kind, missing }] : [] }),
      );
      expect(cloud.job(job).state.kind).toBe("starting");
    });

    it("takes no proven machine as a sign that new ones have the tool", () => {
      const cloud = new Cloud({ dedicated: { least: 0, most: 8 } });
      cloud.gang(1);
      ordered(cloud, (_, name) => cloud.register(name, { pool: "gpus" }));
      cloud.submit({ pool: gpus, nodeCount: 2, ...needs });
      const boot = (_: Cloud, name: NodeId) =>
        cloud.register(name, { pool: "gpus", volumes: [{ kind, missing }] });
      expect(ordered(cloud, boot)).toBe(5);
    });

    it("tries each choice once", () => {
      const choices = ["a", "b"].map((name) => ({ name, machine: {}, options: {} }));
      expect(start({ choices }).count).toBe(8);
    });

    it("still rents for other jobs, whose success changes nothing", () => {
      const { cloud, boot } = start();
      const other = cloud.submit({ pool: gpus, nodeCount: 2 });
      expect(ordered(cloud, boot)).toBe(6);
      cloud.finish(other);
      expect(ordered(cloud, boot)).toBe(6);
    });

    it("rents again after a whole gang has met one outage of a mirror", () => {
      const cloud = new Cloud();
      const job = cloud.submit({ pool: gpus, nodeCount: 2, ...needs });
      let boots = 0;
      ordered(cloud, (_, name) =>
        cloud.register(name, { pool: "gpus", volumes: ++boots <= 2 ? [{ kind, missing }] : [] }),
      );
      expect(cloud.job(job).state.kind).toBe("starting");
    });

    it("rents for the job again once a machine has the tool", () => {
      const { cloud, job } = start();
      cloud.gang(1);
      ordered(cloud, (_, name) => cloud.register(name, { pool: "gpus" }));
      expect(cloud.job(job).state.kind).toBe("starting");
    });
  });

  it("stops if healthy machines never suit their job", () => {
    const cloud = new Cloud();
    const job = cloud.gang(1);
    expect(
      ordered(cloud, (_, name) => cloud.register(name, { ...hardware, foreign: [0] })),
    ).toBeLessThanOrEqual(12);
    expect(cloud.why(job)).toMatch(/could not start on it.*pool resume/);
  });

  it("backs off after one machine without a driver, and forgets it once a job has run", () => {
    const cloud = new Cloud();
    const job = cloud.gang(1);
    cloud.settle();
    cloud.provide(0);
    cloud.skip(180_000);
    cloud.settle();
    expect(cloud.machines).toHaveLength(1);
    cloud.skip((nextDue(cloud.state, cloud.now) ?? 0) - cloud.now);
    cloud.settle();
    cloud.provide();
    cloud.finish(job);
    expect(cloud.state.cloud.plans.get(gpus)).not.toHaveProperty("failures");
  });
});
