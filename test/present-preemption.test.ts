import { expect, it } from "vitest";
import { gpuHistory } from "../daemon/api/events/gpu-history.ts";
import { presentJob } from "../daemon/api/jobs/present-job.ts";
import { FairPool, ON_NOTICE, ON_TIMER } from "../scheduler/cycle.fair-pool.fixture.ts";
import { orderByArrival } from "../scheduler/cycle.fixture.ts";
import { eventsOf } from "../state/events/events.fixture.ts";
import { presentBusyGpus } from "../daemon/api/pools/busy-gpus.ts";
import { meshMetrics } from "../daemon/http/metrics/mesh-metrics.ts";
import { FAILURE_EVENTS, isAbout, OWN_JOB_EVENTS } from "../model/events/subscription.ts";
import { formatInstant } from "../model/text/instant.ts";
import { withEarlierWorkLost } from "../state/unread-checkpoint.ts";
import { Visibility } from "../state/visibility.ts";

// The API presents what the real scheduler has decided in a pool with `preemption: fair`.

it("a job says whose reservation it uses, for as long as that job waits", () => {
  const pool = new FairPool(2);
  orderByArrival(pool);
  pool.runOn("dev1", "ada", 1);
  const wide = pool.ask("bob", 8, { nodeCount: 2 });
  pool.after(11);
  const job = pool.ask("ada", 4, ON_NOTICE);
  pool.after(0);
  const reason = () => presentJob(pool.state, pool.job(job), pool.now).reason;
  expect(reason()).toContain(`preemptible backfill on the reservation of job ${wide}`);
  pool.cancel(wide);
  expect(reason()).not.toContain("backfill");
});

it("an attempt that ends for consolidation was moved", () => {
  const pool = new FairPool(2);
  pool.runOn("dev1", "ada", 4, ON_NOTICE);
  const job = pool.runOn("dev2", "ada", 2, ON_NOTICE);
  pool.ask("ada", 8);
  pool.after(31);
  const { attempts } = presentJob(pool.state, pool.job(job), pool.now);
  expect(attempts?.map(({ outcome }) => outcome)).toEqual(["moved", ""]);
});

it("the timeline says why an attempt was moved, also after its job has ended", () => {
  const pool = new FairPool(2);
  pool.runOn("dev1", "ada", 4, ON_NOTICE);
  const job = pool.runOn("dev2", "ada", 2, ON_NOTICE);
  pool.ask("ada", 8);
  pool.after(31);
  pool.finish(job);
  const query = { nodes: new Set(pool.state.nodes.keys()), fromMs: 0, untilMs: pool.now, isSeen: () => true };
  const { allocations } = gpuHistory(pool.state, eventsOf(pool.log, true), query);
  const ends = allocations
    .filter(({ jobId }) => jobId === job)
    .map(({ outcome, reason }) => [outcome, reason]);
  expect(ends).toEqual([
    ["moved", expect.stringContaining("(consolidation)")],
    [undefined, undefined],
  ]);
});

it.each([
  ["in place", { workingDirectory: "/nfs/run" }, 0],
  ["in a folder of its own", {}, 10],
])(
  "a job that marks %s, without a checkpoint directory, shows what a preemption has cost",
  (_, spec, minutes) => {
    const pool = new FairPool(1);
    const job = pool.runOn("dev1", "ada", 8, spec);
    pool.skip(600_000);
    pool.must(pool.report(job, "dev1", { kind: "saved", at: pool.now }));
    const urgent = pool.ask("bob", 8, { priority: "high" });
    pool.after(0);
    const lostMinutes = () => {
      const { lostMs, goodput } = presentJob(pool.state, pool.job(job), pool.now);
      return [lostMs, goodput?.repeatedMs].map((ms) => Math.round(Number(ms) / 60_000));
    };
    expect(lostMinutes()).toEqual([minutes, minutes]);
    pool.finish(urgent);
    pool.after(0);
    pool.after(30);
    pool.finish(job);
    expect(lostMinutes()).toEqual([minutes, minutes]);
  },
);

/** Two jobs of ada fill the pool, and one of bob waits. */
function contend(spec: Parameters<FairPool["ask"]>[2] = ON_NOTICE, pool = new FairPool(1)) {
  const victim = pool.runOn("dev1", "ada", 4, spec);
  const turnAt = Number(presentJob(pool.state, pool.job(victim), pool.now).startedAtMs) + 1_800_000;
  pool.runOn("dev1", "ada", 4);
  return { pool, victim, turnAt, waiting: pool.ask("bob", 4) };
}

it("the reasons of both jobs follow a preemption from its announcement to the restart", () => {
  const { pool, victim, waiting, turnAt } = contend();
  const reason = (job: number) => presentJob(pool.state, pool.job(job), pool.now).reason;
  const announced = reason(waiting);
  expect(announced).toContain(
    `its turn comes at ${formatInstant(turnAt)}, when job 1 of ada can be preempted`,
  );
  pool.after(5);
  expect(reason(waiting)).toBe(announced);
  pool.after(25, "stay");
  expect(reason(waiting)).toMatch(/^has a reservation/);
  expect(reason(victim)).toMatch(/^is being preempted; /);
  pool.save(victim, { onNotice: true });
  pool.stop(victim);
  pool.after(0);
  expect(reason(victim)).toMatch(/^attempt 1 was preempted: job 3 of bob .* no work was lost; needs /);
  pool.finish(waiting);
  pool.after(0);
  expect(reason(victim)).toContain("was preempted once, by job 3");
});

it.each([
  [{ on: OWN_JOB_EVENTS, user: "ada" }, 1],
  [{ on: [...FAILURE_EVENTS, "job.exportFailed"], user: "ada" }, 1],
  [{ on: OWN_JOB_EVENTS, user: "bob" }, 0],
  [{ on: FAILURE_EVENTS }, 0],
  [{ on: ["job.failed"], user: "ada" }, 0],
])("the notification %j tells of a preemption %i times", (subscription, times) => {
  const { pool } = contend();
  pool.after(30);
  const told = eventsOf(pool.log).filter((event) => isAbout(subscription, event));
  expect(told.filter(({ text }) => text.includes("was preempted"))).toHaveLength(times);
});

/** The number of preemptions by the rule, and their loss in GPU-minutes. */
function readMetrics(pool: FairPool, rule: string): readonly number[] {
  const consensus = { leader: "dev1", term: 1, members: new Map(), silentMs: () => 0 };
  const sources = { now: () => pool.now, activityOf: () => null, version: "1" };
  const [count = NaN, seconds = NaN] = meshMetrics(pool.state, consensus, sources)
    .filter(({ name }) => name.startsWith("gpumesh_preemption"))
    .map(({ series }) => series.find(({ labels }) => labels["rule"] === rule)?.value);
  return [count, Math.floor(seconds / 60)];
}

it("metrics count a preemption and the work since the last mark, also after the job has ended", () => {
  const { pool, victim } = contend(ON_TIMER);
  pool.after(28);
  pool.save(victim);
  expect(readMetrics(pool, "fairShare")).toEqual([0, 0]);
  pool.after(2);
  pool.cancel(victim);
  expect(readMetrics(pool, "fairShare")).toEqual([1, 8]);
  expect(readMetrics(pool, "priority")).toEqual([0, 0]);
});

it("a preempted job that saves nothing counts with all its work", () => {
  const pool = new FairPool(1, null);
  pool.runOn("dev1", "ada", 8);
  pool.after(10);
  pool.ask("bob", 1, { priority: "high" });
  pool.after(0);
  expect(pool.stops).toHaveLength(1);
  expect(readMetrics(pool, "priority")).toEqual([1, 80]);
});

it("saved work counts as lost once the job has begun from scratch", () => {
  const { pool, victim, waiting } = contend();
  pool.after(30);
  pool.finish(waiting);
  pool.after(0);
  expect(readMetrics(pool, "fairShare")).toEqual([1, 0]);
  const [sum] = withEarlierWorkLost(pool.job(victim)).preemptionSums ?? [];
  expect(sum?.lostGpuSeconds).toBeGreaterThanOrEqual(4 * 1_800);
});

it("a pool's busy GPUs are resumable or exempt, and another workspace learns only amounts", () => {
  const pool = new FairPool(1);
  pool.runOn("dev1", "ada", 3, ON_NOTICE);
  pool.runOn("dev1", "bob", 1, { ...ON_NOTICE, requeue: false });
  pool.runOn("dev1", "cy", 2);
  pool.runOn("dev1", "cy", 1);
  const seenFrom = (workspace: string | null) =>
    presentBusyGpus([...pool.state.activeJobs()], new Visibility(pool.state, workspace), pool.now);
  expect(seenFrom(null)).toMatchObject({
    total: 7,
    resumable: 3,
    exempt: [
      { user: "cy", gpus: 3, jobIds: [3, 4], reason: expect.stringContaining("has not said") },
      { user: "bob", gpus: 1, jobIds: [2], reason: expect.stringContaining("requeue: false") },
    ],
  });
  expect(seenFrom("lab")?.exempt).toMatchObject([{ user: "", gpus: 4, reason: "is in another workspace" }]);
});
