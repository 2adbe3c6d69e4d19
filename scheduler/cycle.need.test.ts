import { describe, expect, it } from "vitest";
import { plan } from "./cycle.fixture.ts";
import { DEFAULT_POOL } from "../model/ids.ts";
import type { JobSpec } from "../model/job/job.ts";
import type { QueueOrder } from "../model/queueing/need.ts";
import { lagsAt } from "../state/queue-order.ts";
import { TestCluster } from "../state/testing/cluster.fixture.ts";

const HOUR_MS = 3_600_000;

/** A node with 4 GPUs, in a pool with this order. */
function cluster(order?: QueueOrder): TestCluster {
  const made = new TestCluster();
  made.register("dev1", { gpus: 4 });
  const settings = { pool: DEFAULT_POOL, setupTask: null, healthChecks: [] };
  if (order !== undefined)
    made.must({ kind: "setPool", at: made.now, requestId: "order", ...settings, order });
  return made;
}

/** A job for the whole node that may run for this long. */
function limited(name: string, hours: number, more: Partial<JobSpec> = {}): Partial<JobSpec> {
  return { name, shape: { kind: "share", gpus: 4, slots: 1 }, maxRunSeconds: hours * 3_600, ...more };
}

function submit(on: TestCluster, user: string, ...specs: readonly Partial<JobSpec>[]): void {
  for (const spec of specs) on.submit(spec, undefined, user);
}

/** Runs one job after the other, each for an hour. Returns their names in the order in which they started. */
function runAll(on: TestCluster): string {
  const begun: string[] = [];
  for (;;) {
    for (let commands = plan(on); commands.length > 0; commands = plan(on))
      for (const command of commands) on.must(command);
    const [job] = on.state.activeJobs();
    if (job === undefined) return begun.join(" ");
    begun.push(job.spec.name);
    on.prepare(job.id);
    on.start(job.id);
    on.skip(HOUR_MS);
    on.exit(job.id, "dev1");
    on.stop(job.id);
  }
}

describe("a pool that serves its queue by need", () => {
  it("starts a user's smaller jobs first: those with less time limit x GPUs", () => {
    const on = cluster();
    const narrow = { shape: { kind: "share", gpus: 3, slots: 1 } } as const;
    submit(
      on,
      "alice",
      limited("day", 24),
      limited("ten", 10),
      limited("narrow", 12, narrow),
      limited("two", 2),
    );
    expect(runAll(on)).toBe("two narrow ten day");
  });

  it("keeps the order of arrival where the pool says so", () => {
    const on = cluster("arrival");
    submit(on, "alice", limited("day", 24), limited("ten", 10), limited("two", 2));
    expect(runAll(on)).toBe("day ten two");
  });

  it("lets small jobs pass the large ones of other users too", () => {
    const on = cluster();
    submit(on, "alice", limited("alice-day", 24));
    submit(on, "bob", limited("bob-two", 2), limited("bob-one", 1));
    submit(on, "alice", limited("alice-two", 2));
    expect(runAll(on)).toBe("bob-one bob-two alice-two alice-day");
  });

  it("serves higher priorities first, however much they need", () => {
    const on = cluster();
    submit(on, "alice", limited("two", 2), limited("urgent", 48, { priority: "high" }));
    expect(runAll(on)).toBe("urgent two");
  });

  it.each([
    [-1, "two ten"],
    [1, "ten two"],
  ])("lets a smaller job pass only until the penalties' difference has gone by: %i h", (hours, order) => {
    const on = cluster();
    submit(on, "alice", limited("ten", 10));
    const lagOf = (id: number): number => lagsAt(on.state, on.now)(on.job(id));
    const probe = on.submit(limited("two", 2));
    const differenceMs = lagOf(1) - lagOf(probe);
    on.cancel(probe);
    on.skip(differenceMs + hours * HOUR_MS);
    submit(on, "bob", limited("two", 2));
    expect(runAll(on)).toBe(order);
  });

  it("lets nobody go before a job with a deadline", () => {
    const on = cluster();
    const deadline = on.now + 11 * HOUR_MS;
    submit(on, "alice", limited("ten", 10, { deadline }), limited("two", 2), limited("one", 1));
    expect(runAll(on)).toBe("ten one two");
  });

  it("lets other workspaces pass where a quota is used up, and then goes by need again", () => {
    const on = cluster();
    const quota = { workspace: "vision", pool: DEFAULT_POOL, gpus: 4, jobs: 0 };
    on.must({ kind: "setQuota", at: on.now, requestId: "none", quota });
    const vision = { workspace: "vision" };
    submit(on, "alice", limited("ten", 10, vision), limited("two", 2, vision), limited("speech", 20));
    expect(runAll(on)).toBe("speech");
    on.must({ kind: "setQuota", at: on.now, requestId: "one", quota: { ...quota, jobs: 1 } });
    expect(runAll(on)).toBe("two ten");
  });

  it("keeps reserved nodes for the large jobs of those they are for", () => {
    const on = cluster();
    on.reserve(["dev1"], ["bob"], { forMs: 25 * HOUR_MS });
    submit(on, "alice", limited("one", 1), limited("two", 2));
    submit(on, "bob", limited("bob-day", 24));
    expect(runAll(on)).toBe("bob-day");
    on.skip(25 * HOUR_MS);
    expect(runAll(on)).toBe("one two");
  });
});
