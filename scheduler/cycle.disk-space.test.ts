import { describe, expect, it } from "vitest";
import { FairPool } from "./cycle.fair-pool.fixture.ts";
import { gpus, orderByArrival } from "./cycle.fixture.ts";
import { explainWait } from "./explain/wait.ts";
import { nodeId, poolId, type JobId } from "../model/ids.ts";
import { findFreedDisks } from "../state/apply/disk-shortages.ts";
import { testPlan } from "../state/testing/machines.fixture.ts";

const COPY_BYTES = 22e6;

/** Nodes refuse each job of alice as `disks` says. */
class Pool extends FairPool {
  readonly disks = new Map<string, "crowded" | "small">();

  override prepare(job: JobId): void {
    const { node } = this.attempt(job).parts[0]!;
    const disk = this.job(job).submittedBy === "alice" ? this.disks.get(node) : undefined;
    if (disk === undefined) return super.prepare(job);
    const outage = disk === "crowded" && { outage: "storage" as const };
    this.must(
      this.report(job, node, { kind: "refused", reason: "no space", neededBytes: COPY_BYTES, ...outage }),
    );
  }

  reportSpace(bytes: number): void {
    for (const command of findFreedDisks(this.state, () => bytes, this.now)) this.must(command);
    this.after(0);
  }

  /** Lets each machine that the pool orders join, with such a disk. Returns how many it has ordered. */
  rent(disk: "small" | null): number {
    for (let round = 0; round < 10; round++) {
      this.after(0);
      for (const { name } of [...this.state.cloud.machines.values()].filter(
        ({ state }) => state.kind === "asked",
      )) {
        if (disk !== null) this.disks.set(name, disk);
        this.register(name, { pool: "gpus" });
      }
    }
    return this.state.cloud.machines.size;
  }
}

function withNeighbour(nodes: number, disk: "crowded" | "small") {
  const pool = new Pool(nodes, null);
  const neighbour = pool.runOn("dev1", "bob", 1);
  pool.disks.set("dev1", disk);
  return { pool, neighbour };
}

describe("a job that a node has refused for space", () => {
  it.each(["crowded", "small"] as const)("starts on an idle node, and makes no %s one suspect", (disk) => {
    const { pool } = withNeighbour(2, disk);
    const job = pool.ask("alice", 1);
    pool.after(0);
    expect([pool.where(job), pool.job(job).attempts]).toEqual(["dev2", 2]);
    pool.finish(job);
    expect(pool.node("dev1").suspicions).toBeUndefined();
  });

  it.each([false, true])(
    "names --order-only if it gets the files of a chain; with that option: %s",
    (orderOnly) => {
      const { pool } = withNeighbour(1, "crowded");
      const folder = { copiedFrom: "/project" };
      const train = pool.runOn("dev1", "carol", 1, folder);
      pool.finish(train);
      const after = [{ rule: "afterok", job: train }] as const;
      const job = pool.ask("alice", 1, { ...folder, after, ...(orderOnly && { orderOnly }) });
      pool.after(0);
      const { summary = "" } = explainWait(pool.state, job, pool.now) ?? {};
      expect([summary.includes("lacks disk space"), summary.includes("--order-only")]).toEqual([
        true,
        !orderOnly,
      ]);
    },
  );

  it("waits until the node has the bytes, says so, and holds up no equal job", () => {
    const { pool } = withNeighbour(1, "crowded");
    const job = pool.ask("alice", 1);
    pool.after(0);
    pool.disks.clear();
    const other = pool.ask("alice", 1);
    pool.reportSpace(COPY_BYTES - 1);
    expect([pool.where(job), pool.where(other)]).toEqual(["queued", "dev1"]);
    expect(explainWait(pool.state, job, pool.now)?.summary).toContain(
      "dev1: lacks disk space for the job's 22",
    );
    pool.reportSpace(COPY_BYTES);
    expect(pool.where(job)).toBe("dev1");
  });

  it("preempts there only once, with all tasks of its array", () => {
    const { pool, neighbour } = withNeighbour(1, "crowded");
    pool.submitArray(5, null, gpus(8, { priority: "high" }));
    for (let hour = 0; hour < 10; hour++) pool.after(60);
    expect([pool.stops.length, pool.where(neighbour)]).toEqual([1, "dev1"]);
  });

  /** The job fits only without bob's two tasks. */
  function behindTasks(priority: "high" | "normal") {
    const pool = new Pool(1, null);
    const tasks = [pool.runOn("dev1", "bob", 1), pool.runOn("dev1", "bob", 1)];
    pool.disks.set("dev1", "crowded");
    const job = pool.ask("alice", 1, { priority });
    return { pool, tasks, job };
  }

  it("preempts all less urgent jobs of a crowded node, although GPUs are free there", () => {
    const { pool, tasks, job } = behindTasks("high");
    const prepare = pool.prepare.bind(pool);
    const neighbours: number[] = [];
    pool.prepare = (id) => {
      if (id === job) neighbours.push(pool.state.allocationsOf(nodeId("dev1")).length - 1);
      if (neighbours.at(-1) === 0) pool.disks.clear();
      prepare(id);
    };
    pool.after(0);
    // The victims return only once it is prepared, or they would take the space again.
    expect(neighbours).toEqual([2, 0]);
    expect([job, ...tasks].map((id) => pool.where(id))).toEqual(["dev1", "dev1", "dev1"]);
  });

  it("gets a reservation of a crowded node, on which no later job starts", () => {
    const { pool, tasks, job } = behindTasks("normal");
    orderByArrival(pool);
    pool.after(0);
    pool.after(11);
    const later = pool.ask("bob", 1);
    pool.after(0);
    expect([pool.where(later), pool.stops]).toEqual(["queued", []]);
    pool.disks.clear();
    for (const task of tasks) pool.finish(task);
    pool.after(0);
    expect([pool.where(job), pool.where(later)]).toEqual(["dev1", "dev1"]);
  });

  it("fails once no node could hold it, but waits for a busy one that might", () => {
    const { pool } = withNeighbour(2, "small");
    const wide = pool.runOn("dev2", "bob", 8);
    const job = pool.ask("alice", 1);
    pool.after(60);
    expect(pool.where(job)).toBe("queued");
    pool.disks.set("dev2", "small");
    pool.finish(wide);
    pool.after(0);
    expect(pool.job(job).state).toMatchObject({ kind: "failed", exitCode: 125 });
  });

  it("asks again when the jobs that were to free the space have left it taken", () => {
    const { pool, neighbour } = withNeighbour(1, "crowded");
    const job = pool.ask("alice", 1);
    pool.after(0);
    pool.finish(neighbour);
    pool.disks.set("dev1", "small");
    pool.after(0);
    expect(pool.where(job)).toBe("failed");
  });

  it.each([
    [null, 2, "running"],
    ["small", 3, "queued"],
  ] as const)("gets machines of its pool; if they are %s, the pool has %i", (disk, machines, kind) => {
    const pool = new Pool(1, null);
    pool.must({ kind: "createPool", at: pool.now, requestId: "pool", plan: testPlan() });
    pool.ask("bob", 1, { pool: poolId("gpus") });
    pool.rent(null);
    pool.disks.set("gpus-mesh-1", "crowded");
    const job = pool.ask("alice", 1, { pool: poolId("gpus") });
    expect([pool.rent(disk), pool.job(job).state.kind]).toEqual([machines, kind]);
  });
});
