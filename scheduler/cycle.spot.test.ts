import { beforeEach, describe, expect, it } from "vitest";
import { preemptOnlyByPriority } from "./cycle.fixture.ts";
import { cycle, nextDue } from "./cycle.ts";
import { explainWait } from "./explain/wait.ts";
import { feasibility } from "./explain/feasibility.ts";
import { parseJobFile } from "../jobfile/parse-job-file.ts";
import { resolve } from "../jobfile/resolve.ts";
import { nodeId, type JobId } from "../model/ids.ts";
import type { JobSpec } from "../model/job/job.ts";
import { testPlan } from "../state/testing/machines.fixture.ts";
import { TestCluster } from "../state/testing/cluster.fixture.ts";

const MINUTE = 60_000;

function specOf(file: object): JobSpec {
  const command = { customToolkitSettings: { commandLine: "train" } };
  const parsed = parseJobFile(JSON.stringify({ gpusPerNode: 8, ...command, ...file }));
  if (parsed.kind === "faults") throw new Error(JSON.stringify(parsed.faults));
  return resolve(parsed.job);
}

/** One dedicated machine, and one that its cloud may take away. */
class Mesh extends TestCluster {
  constructor() {
    super();
    this.register("dedicated");
    this.register("spot", { spot: true });
  }

  settle(): void {
    for (let rounds = 0; rounds < 50; rounds += 1) {
      const commands = cycle(this.state, this.now, { token: () => "secret" });
      if (commands.length === 0) return;
      for (const command of commands) this.must({ ...command, at: this.now });
    }
    throw new Error("the cycle does not come to rest");
  }

  /** The job runs. Returns its node. */
  begin(job: JobId): string | undefined {
    this.settle();
    if (this.job(job).state.kind !== "starting") return undefined;
    this.prepare(job);
    this.settle();
    return this.attempt(job).parts[0]?.node;
  }

  /** The cloud takes the machine of the job away, and gives it back. */
  evict(job: JobId): void {
    this.drain(["spot"], { forMs: 0 });
    this.settle();
    this.stopAfterSave(job);
    this.resume("spot");
  }
}

let mesh: Mesh;
beforeEach(() => {
  mesh = new Mesh();
});

describe("spot", () => {
  it("only and never choose the machines", () => {
    const [only, never] = (["only", "never"] as const).map((spot) => mesh.submit(specOf({ spot })));
    expect(mesh.begin(only!)).toBe("spot");
    expect(mesh.begin(never!)).toBe("dedicated");
    expect(feasibility(mesh.state, specOf({ spot: "only", nodeCount: 2 }))).toMatchObject([
      { path: "nodes", found: "2" },
    ]);
    expect(feasibility(mesh.state, specOf({ spot: "prefer", nodeCount: 2 }))).toHaveLength(1);
    expect(feasibility(mesh.state, specOf({ spot: "prefer" }))).toEqual([]);
    mesh.register("other", { pool: "others" });
    expect(feasibility(mesh.state, specOf({ spot: "only", pool: "others" }))).toEqual([
      { path: "spot", found: "only", allowed: "never: all machines of pool others are dedicated" },
    ]);
    expect(feasibility(mesh.state, specOf({ spot: "prefer", pool: "others" }))).toEqual([]);
  });

  it("prefer waits half an hour for a spot machine, and then takes a dedicated one", () => {
    preemptOnlyByPriority(mesh);
    const first = mesh.submit(specOf({ spot: "prefer" }));
    expect(mesh.begin(first)).toBe("spot");
    const second = mesh.submit(specOf({ spot: "prefer" }));
    expect(mesh.begin(second)).toBeUndefined();
    expect(explainWait(mesh.state, second, mesh.now)?.summary).toMatch(
      /needs 1 spot node with 8 free GPUs; .*; falls back to dedicated machines at \S+$/,
    );
    const due = nextDue(mesh.state, mesh.now) ?? 0;
    expect(due).toBe(mesh.job(second).queuedFrom + 30 * MINUTE);
    mesh.skip(due - mesh.now);
    expect(mesh.begin(second)).toBe("dedicated");
  });

  it("prefer does not wait for spot machines where there are none", () => {
    mesh.expire("spot");
    const job = mesh.submit(specOf({ spot: "prefer", pool: "others" }));
    mesh.register("other", { pool: "others" });
    expect(mesh.begin(job)).toBe("other");
  });

  it("prefer has a pool make spot machines, and after half an hour dedicated ones", () => {
    const plan = testPlan({ dedicated: { least: 0, most: 1 }, spot: { least: 0, most: 1 } });
    mesh.must({ kind: "createPool", at: mesh.now, requestId: "create", plan });
    mesh.submit(specOf({ spot: "prefer", pool: plan.pool }));
    const machines = (): readonly boolean[] =>
      [...mesh.state.cloud.machines.values()].map(({ spot }) => spot);
    mesh.settle();
    expect(machines()).toEqual([true]);
    // The provider still has a machine that the mesh has given up. The pool may soon have another one.
    const [machine = nodeId("")] = mesh.state.cloud.machines.keys();
    mesh.must({ kind: "giveUpMachine", at: mesh.now, machine, reason: "idle" });
    mesh.settle();
    expect(machines()).toEqual([true]);
    mesh.skip(30 * MINUTE);
    mesh.settle();
    expect(machines()).toEqual([true, false]);
  });

  it("prefer goes to dedicated machines after three evictions", () => {
    const job = mesh.submit(specOf({ spot: "prefer" }));
    for (let evictions = 0; evictions < 3; evictions += 1) {
      expect(mesh.begin(job)).toBe("spot");
      mesh.evict(job);
    }
    expect(mesh.begin(job)).toBe("dedicated");
  });

  it("prefer stays with spot machines as long as its deadline allows, however often it loses them", () => {
    const deadline = new Date(mesh.now + 20 * 60 * MINUTE).toISOString();
    const job = mesh.submit(specOf({ spot: "prefer", deadline, constraints: { maxWallClockTime: "PT3H" } }));
    for (let evictions = 0; evictions < 5; evictions += 1) {
      expect(mesh.begin(job)).toBe("spot");
      mesh.evict(job);
    }
    mesh.drain(["spot"]);
    mesh.skip(60 * MINUTE);
    expect(mesh.begin(job)).toBeUndefined();
    mesh.skip((nextDue(mesh.state, mesh.now) ?? 0) - mesh.now);
    expect(mesh.begin(job)).toBe("dedicated");
  });

  it("prefer leaves spot machines in time for the deadline, later if its work is saved", () => {
    const hour = 60 * MINUTE;
    const deadline = new Date(mesh.now + 5 * hour).toISOString();
    const job = mesh.submit(specOf({ spot: "prefer", deadline, constraints: { maxWallClockTime: "PT3H" } }));
    expect(mesh.begin(job)).toBe("spot");
    const latest = Date.parse(deadline) - 3 * hour;
    const due = nextDue(mesh.state, mesh.now) ?? 0;
    expect(latest - due).toBeGreaterThan(MINUTE);
    expect(latest - due).toBeLessThan(3 * MINUTE);
    mesh.skip(hour);
    mesh.must({ kind: "noteCheckpoint", at: mesh.now, job });
    const later = nextDue(mesh.state, mesh.now) ?? 0;
    // The job has to begin again, which takes some of that hour.
    expect(Math.abs(later - due - (hour - 2 * MINUTE))).toBeLessThan(MINUTE);
    mesh.skip(later - mesh.now);
    mesh.settle();
    expect(mesh.job(job).state).toMatchObject({
      kind: "terminating",
      outcome: { reason: "it falls back to dedicated machines to meet its deadline" },
    });
    mesh.stop(job);
    expect(mesh.begin(job)).toBe("dedicated");
    // One hour was saved, and the rest has to be done again.
    const { savedRunMs = 0, lostRunMs = 0, used } = mesh.job(job);
    expect(Math.abs(savedRunMs - hour)).toBeLessThan(MINUTE);
    expect(savedRunMs + lostRunMs).toBe((used?.runSeconds ?? 0) * 1_000);
  });

  it.each([
    ["takes spot machines again if it can save there in time", {}, 10, "spot"],
    ["takes none that it would have to leave before its next save", {}, 25, "dedicated"],
    ["takes them all the same for a job that saves on notice", { savesOnNotice: true }, 25, "spot"],
  ])("prefer, with an hour to spare and 40 minutes between saves, %s", (_, more, waited, node) => {
    const deadline = new Date(mesh.now + 240 * MINUTE).toISOString();
    const limits = { deadline, constraints: { maxWallClockTime: "PT3H" } };
    const job = mesh.submit(specOf({ spot: "prefer", ...limits, ...more }));
    expect(mesh.begin(job)).toBe("spot");
    mesh.skip(40 * MINUTE);
    mesh.must({ kind: "noteCheckpoint", at: mesh.now, job });
    mesh.evict(job);
    mesh.skip(waited * MINUTE);
    expect(mesh.begin(job)).toBe(node);
  });

  it("prefer lets a job that saves on notice stay, and its deadline counts only the work that is left", () => {
    const hour = 60 * MINUTE;
    const deadline = new Date(mesh.now + 4 * hour).toISOString();
    const limits = { deadline, constraints: { maxWallClockTime: "PT3H" } };
    const job = mesh.submit(specOf({ spot: "prefer", savesOnNotice: true, ...limits }));
    expect(mesh.begin(job)).toBe("spot");
    mesh.skip(2 * hour);
    mesh.settle();
    expect(mesh.job(job).state.kind).toBe("running");
    mesh.evict(job);
    expect(mesh.begin(job)).toBe("spot");
    expect(mesh.job(job)).toMatchObject({ used: { evictions: 1 }, savedRunMs: expect.any(Number) });
    expect(mesh.job(job).lostRunMs).toBeUndefined();
  });

  it.each([
    [true, "terminating"],
    [false, "running"],
  ])("prefer with requeue: %s leaves a job %s on spot when its deadline nears", (requeue, state) => {
    mesh.register("dedicated");
    mesh.register("spot", { spot: true });
    const deadline = new Date(mesh.now + 240 * MINUTE).toISOString();
    const job = mesh.submit(specOf({ spot: "prefer", requeue, deadline, time: "3h" }));
    expect(mesh.begin(job)).toBe("spot");
    mesh.skip(59 * MINUTE);
    mesh.settle();
    expect(mesh.job(job).state.kind).toBe(state);
  });

  it.each([
    [true, "terminating"],
    [false, "running"],
  ])("requeue: %s leaves a job %s when an earlier alternative fits", (requeue, state) => {
    mesh.register("dedicated");
    mesh.register("spot", { spot: true });
    mesh.drain(["spot"]);
    const job = mesh.submit(
      specOf({ nodeCount: 2, alternatives: [{ nodeCount: 1 }], moveUpAfter: "1m", requeue }),
    );
    expect(mesh.begin(job)).toBe("dedicated");
    mesh.resume("spot");
    mesh.skip(2 * MINUTE);
    mesh.settle();
    expect(mesh.job(job).state.kind).toBe(state);
  });
});
