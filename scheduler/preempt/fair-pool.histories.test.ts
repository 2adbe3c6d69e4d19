import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { FairPool, MINUTE_MS, ON_NOTICE, ON_TIMER } from "../cycle.fair-pool.fixture.ts";
import { plan } from "../cycle.fixture.ts";
import { nextDue } from "../cycle.ts";
import type { Command } from "../../model/command.ts";
import { DEFAULT_POOL, type JobId } from "../../model/ids.ts";
import { indexSet } from "../../model/index-set.ts";
import { withAlternatives } from "../../model/job/alternatives.ts";
import { isLive, type JobRecord, type JobSpec, type NodeShape } from "../../model/job/job.ts";
import { testSpec } from "../../state/testing/cluster.fixture.ts";
import { PreemptionAudit } from "../../state/testing/preemption-audit.ts";

const SAVE_EVERY_MS = 8 * MINUTE_MS;
const CYCLES_MAX = 10;
/** In a row, without any command. */
const IDLE_WAKE_UPS_MAX = 30;
const USERS = ["alice", "bob", "carol"];

const shapes = fc.oneof(
  { weight: 6, arbitrary: fc.constantFrom(1, 2, 3, 4, 4, 6, 8).map((gpus) => share(gpus)) },
  { weight: 1, arbitrary: fc.constant<NodeShape>({ kind: "wholeNode", gpusAtLeast: 1 }) },
  { weight: 1, arbitrary: fc.constantFrom(300, 700).map(fraction) },
);
const sizes = fc
  .record({ shape: shapes, nodeCount: fc.constantFrom(1, 1, 1, 2) })
  .map((size) => ("part" in size.shape ? { ...size, nodeCount: 1 } : size));
const submits = fc.record({
  afterMinutes: fc.constantFrom(0, 0, 1, 3, 8),
  user: fc.constantFrom(...USERS),
  size: sizes,
  alternative: fc.oneof({ weight: 5, arbitrary: fc.constant(null) }, { weight: 1, arbitrary: sizes }),
  priority: fc.constantFrom("normal", "normal", "normal", "normal", "high", "low"),
  saves: fc.constantFrom<Partial<JobSpec>>(ON_NOTICE, ON_NOTICE, ON_TIMER, {}),
  limit: fc.constantFrom<Partial<JobSpec>>({}, {}, { maxRunSeconds: 2_400 }),
  ignoresCheckpoint: fc.constantFrom(false, false, true),
  runMinutes: fc.constantFrom(2, 10, 25, 30),
  leavesAfterMs: fc.constantFrom(0, 20_000, 90_000),
  array: fc.constantFrom(null, null, null, null, { tasks: 3, atOnce: 1 }, { tasks: 4, atOnce: 2 }),
});
const workloads = fc.record({
  nodes: fc.integer({ min: 2, max: 4 }),
  minRunSeconds: fc.constantFrom(0, 0, 300),
  /** Of the first user. Each job fits it. */
  quota: fc.constantFrom(null, { gpus: 16, jobs: null }, { gpus: null, jobs: 2 }),
  submits: fc.array(submits, { minLength: 8, maxLength: 16 }),
});

type Drawn<T> = T extends fc.Arbitrary<infer Value> ? Value : never;
type Submit = Drawn<typeof submits>;
type Workload = Drawn<typeof workloads>;

/** Something that a user or a job does at this time (Unix ms). */
interface Step {
  readonly at: number;
  readonly take: () => void;
}

function share(gpus: number): NodeShape {
  return { kind: "share", gpus, slots: 1 };
}

function fraction(thousandths: number): NodeShape {
  return { kind: "share", gpus: 1, slots: 1, part: { kind: "fraction", thousandths } };
}

/** Runs a workload without faults. The scheduler runs after each step, and when `nextDue` says so. */
class Run {
  readonly #pool: FairPool;
  readonly #submits: readonly Submit[];
  readonly #audit = new PreemptionAudit((invariant, detail) => expect.fail(`${invariant}: ${detail}`));
  readonly #savedMs = new Map<JobId, number>();
  readonly #steps: Step[] = [];

  constructor(workload: Workload) {
    const pool = new FairPool(workload.nodes, workload.minRunSeconds);
    this.#pool = pool;
    this.#submits = workload.submits;
    if (workload.quota !== null) {
      const quota = { workspace: "", user: "alice", pool: DEFAULT_POOL, ...workload.quota };
      pool.must({ kind: "setQuota", at: pool.now, requestId: "quota", quota });
    }
    let afterMs = 0;
    for (const [number, submit] of workload.submits.entries()) {
      afterMs += submit.afterMinutes * MINUTE_MS;
      this.#after(afterMs, () => this.#submit(String(number), submit));
    }
  }

  /** Returns all commands of the run. */
  toEnd(): readonly Command[] {
    const pool = this.#pool;
    let idleWakeUps = 0;
    while (this.#steps.length > 0) {
      const commandsBefore = pool.log.length;
      const [step] = this.#steps.toSorted((a, b) => a.at - b.at);
      const due = nextDue(pool.state, pool.now) ?? Infinity;
      pool.skip(Math.max(0, Math.min(due, step?.at ?? Infinity) - pool.now));
      if (step !== undefined && step.at <= due) {
        this.#steps.splice(this.#steps.indexOf(step), 1);
        step.take();
        idleWakeUps = 0;
      }
      this.#schedule();
      idleWakeUps = pool.log.length === commandsBefore ? idleWakeUps + 1 : 0;
      expect(idleWakeUps, "wake-ups in a row with nothing to do").toBeLessThan(IDLE_WAKE_UPS_MAX);
    }
    const unfinished = [...pool.state.jobs.values(), ...pool.state.queuedJobs()].filter(isLive);
    expect(unfinished.map(({ id }) => id)).toEqual([]);
    return pool.log;
  }

  #after(ms: number, take: () => void): void {
    this.#steps.push({ at: this.#pool.now + ms, take });
  }

  #submit(name: string, { user, size, alternative, priority, saves, limit, array }: Submit): void {
    const preferred = testSpec({ name, priority, ...size, ...saves, ...limit });
    const spec = withAlternatives(preferred, alternative === null ? [] : [{ ...preferred, ...alternative }]);
    const tasks = array && { array: { indexes: indexSet(Array(array.tasks).keys()), atOnce: array.atOnce } };
    this.#pool.must({
      kind: "submitJob",
      at: this.#pool.now,
      requestId: name,
      spec,
      submittedBy: user,
      ...tasks,
    });
  }

  #schedule(): void {
    const pool = this.#pool;
    for (let cycles = 1, commands = plan(pool); commands.length > 0; cycles++, commands = plan(pool)) {
      expect(cycles, "cycles until the scheduler rests").toBeLessThan(CYCLES_MAX);
      for (const command of commands) {
        pool.must(command);
        this.#audit.accepted(pool.state, command);
      }
      for (const command of commands) this.#follow(command);
    }
    for (const owed of this.#audit.due(pool.state)) this.#audit.missed(owed);
  }

  /** Does what the nodes do after the command. */
  #follow(command: Command): void {
    const pool = this.#pool;
    if (command.kind === "placeGang") pool.prepare(command.job);
    if (command.kind === "startGang") this.#work(pool.job(command.job), this.#savedMs.get(command.job) ?? 0);
    if (command.kind === "moveGang") this.#leave(pool.job(command.job));
    if (command.kind === "makeRoom") for (const { job } of command.victims) this.#leave(pool.job(job));
  }

  /** Runs the job up to its next save or its end. */
  #work(job: JobRecord, doneMs: number): void {
    const pool = this.#pool;
    const { runMinutes, ignoresCheckpoint } = this.#findSubmit(job);
    const leftMs = runMinutes * MINUTE_MS - doneMs;
    const isLast = job.spec.checkpoint === undefined || leftMs <= SAVE_EVERY_MS;
    this.#after(isLast ? leftMs : SAVE_EVERY_MS, () => {
      const { state, attempts } = pool.job(job.id);
      if (state.kind !== "running" || attempts !== job.attempts) return;
      if (isLast) return pool.finish(job.id);
      pool.save(job.id);
      if (!ignoresCheckpoint) this.#savedMs.set(job.id, doneMs + SAVE_EVERY_MS);
      this.#work(job, doneMs + SAVE_EVERY_MS);
    });
  }

  #leave(job: JobRecord): void {
    this.#after(this.#findSubmit(job).leavesAfterMs, () => {
      if (job.spec.savesOnNotice === true) this.#pool.save(job.id, { onNotice: true });
      this.#pool.stop(job.id);
    });
  }

  #findSubmit({ spec }: JobRecord): Submit {
    const submit = this.#submits[Number(spec.name)];
    if (submit === undefined) throw new Error(`nobody has submitted ${spec.name}`);
    return submit;
  }
}

describe("a pool with preemption: fair", () => {
  it("preempts nothing in vain or in turn, and ends all jobs, under any workload", async () => {
    const rules = new Set<string>();
    await fc.assert(
      fc.property(workloads, (workload) => {
        const preemptions = new Run(workload).toEnd().filter((command) => command.kind === "makeRoom");
        for (const { rule = "priority" } of preemptions.flatMap(({ victims }) => victims)) rules.add(rule);
      }),
      { numRuns: 60 },
    );
    expect([...rules].toSorted()).toEqual([
      "backfill",
      "consolidation",
      "fairShare",
      "longJob",
      "priority",
      "shortJob",
    ]);
  });
});
