import * as fc from "fast-check";
import { expect, it } from "vitest";
import { plan } from "./cycle.fixture.ts";
import type { ApplyResult, Command } from "../model/command.ts";
import { DEFAULT_POOL } from "../model/ids.ts";
import { activeAttempt, PRIORITIES, type JobSpec } from "../model/job/job.ts";
import { QUEUE_ORDERS, type QueueOrder } from "../model/queueing/need.ts";
import { STEP_MS } from "../model/queueing/queue-position.ts";
import { apply } from "../state/apply.ts";
import { TestCluster } from "../state/testing/cluster.fixture.ts";

const HOUR_MS = 3_600_000;
const dayMs = 24 * HOUR_MS;
const users = ["alice", "bob"];
const nodes = ["dev1", "dev2", "dev3"];

/** Checks no invariants: other histories do, and these are long. */
class QuickCluster extends TestCluster {
  override apply(command: Command): ApplyResult {
    this.log.push(command);
    return apply(this.state, command, this.log.length);
  }
}

const jobs = fc.array(
  fc.record({
    by: fc.constantFrom(...users),
    priority: fc.constantFrom(...PRIORITIES),
    nodeCount: fc.integer({ min: 1, max: 3 }),
    gpus: fc.integer({ min: 1, max: 2 }),
    hours: fc.option(fc.integer({ min: 1, max: 12 }), { nil: undefined }),
  }),
  { minLength: 1, maxLength: 6 },
);

interface Rules {
  readonly order: QueueOrder;
  /** GPUs of the workspace; null for no limit. */
  readonly quota: number | null;
  /** For how long the first node is kept for bob. */
  readonly reservedDays: number;
}

const rules: fc.Arbitrary<Rules> = fc.record({
  order: fc.constantFrom(...QUEUE_ORDERS),
  quota: fc.constantFrom(null, 6, 8),
  reservedDays: fc.integer({ min: 0, max: 5 }),
});

/** Three small nodes that everybody shares. */
function clusterWith({ order, quota, reservedDays }: Rules): TestCluster {
  const on = new QuickCluster();
  for (const name of nodes) on.register(name, { gpus: 2 });
  const settings = { pool: DEFAULT_POOL, setupTask: null, healthChecks: [], order };
  on.must({ kind: "setPool", at: on.now, requestId: "order", ...settings });
  const asked = { workspace: "default", pool: DEFAULT_POOL, gpus: quota, jobs: null };
  on.must({ kind: "setQuota", at: on.now, requestId: "quota", quota: asked });
  if (reservedDays > 0) on.reserve(["dev1"], ["bob"], { forMs: reservedDays * dayMs });
  return on;
}

/** There are always small jobs of everybody and every priority that wait. */
function crowd(on: TestCluster): void {
  const waiting = Map.groupBy(
    on.state.queuedJobs(),
    ({ spec, submittedBy }) => `${submittedBy} ${spec.name}`,
  );
  for (const by of users)
    for (const priority of PRIORITIES)
      for (let count = waiting.get(`${by} small-${priority}`)?.length ?? 0; count < 3; count++)
        on.submit({ name: `small-${priority}`, priority, maxRunSeconds: 60 }, undefined, by);
}

/** Lets the scheduler do all that it can do now. Jobs that have to leave do so at once. */
function settle(on: TestCluster): void {
  for (let commands = plan(on); commands.length > 0; commands = plan(on)) {
    for (const command of commands) {
      on.must(command);
      if (command.kind === "placeGang") on.prepare(command.job);
    }
    const leaving = [...on.state.endingJobs()];
    for (const { id } of leaving) on.stop(id);
  }
}

it("no job waits for ever, whoever comes after it", async () => {
  await fc.assert(
    fc.property(jobs, rules, (asked, given) => {
      const on = clusterWith(given);
      crowd(on);
      const waiting = new Map(
        asked.map(({ by, priority, nodeCount, gpus, hours }) => {
          const shape = { kind: "share", gpus, slots: 1 } as const;
          const limit = hours === undefined ? {} : { maxRunSeconds: hours * 3_600 };
          const spec: Partial<JobSpec> = { name: "large", priority, nodeCount, shape, ...limit };
          const id = on.submit(spec, undefined, by);
          // Two steps of priority, and less than one for its penalty. The rest is for the jobs that came before.
          return [id, on.now + 3 * STEP_MS + (given.reservedDays + 10) * dayMs];
        }),
      );
      for (let round = 0; waiting.size > 0; round++) {
        settle(on);
        for (const [id, latest] of waiting) {
          if (on.job(id).attempts > 0) waiting.delete(id);
          else expect(on.now).toBeLessThan(latest);
        }
        on.skip(dayMs / 2);
        const active = [...on.state.activeJobs()];
        for (const job of active) {
          // Jobs end at different times, so a gang never finds all nodes free by itself.
          if (job.id % 2 !== round % 2 || job.state.kind !== "running") continue;
          for (const { node } of activeAttempt(job)?.parts ?? []) on.exit(job.id, node);
          on.stop(job.id);
        }
        crowd(on);
      }
    }),
    { numRuns: 25 },
  );
});
