import { describe, expect, it } from "vitest";
import { FairPool, MINUTE_MS, ON_NOTICE } from "../cycle.fair-pool.fixture.ts";
import { gpus } from "../cycle.fixture.ts";
import { nextDue } from "../cycle.ts";
import { describeFairPreemption } from "../explain/fair-preemption.ts";
import { explainWait } from "../explain/wait.ts";
import type { JobId } from "../../model/ids.ts";
import { Visibility } from "../../state/visibility.ts";
import { memberId } from "../../model/job/job-array.ts";

const NODES = "dev1 dev2 dev3 dev4";
const FIVE_MINUTES = { maxRunSeconds: 300 };

/** Only alice's jobs fail to prepare: they stall, or their registry is down. */
class Pool extends FairPool {
  readonly gang: JobId;
  isRegistryDown = false;

  constructor() {
    super(4);
    this.gang = this.runOn(NODES, "ada", 8, ON_NOTICE);
    this.after(31);
  }

  override prepare(job: JobId): void {
    if (this.job(job).submittedBy !== "alice") return super.prepare(job);
    const refusal = { kind: "refused", reason: "no answer", outage: "registry" } as const;
    if (this.isRegistryDown) this.must(this.report(job, this.attempt(job).parts[0]!.node, refusal));
  }

  /** Wakes the scheduler only when it asks for that. */
  wait(minutes: number): void {
    for (const end = this.now + minutes * MINUTE_MS; this.now < end;) {
      this.after(0);
      const ending = [...this.state.endingJobs()];
      for (const { id } of ending) this.stop(id);
      if (ending.length === 0) this.skip(Math.min(end, nextDue(this.state, this.now) ?? end) - this.now);
    }
  }
}

describe("a short job that does not start", () => {
  it("is requeued after its time limit, and the gang returns for good", () => {
    const pool = new Pool();
    const test = pool.ask("alice", 1, FIVE_MINUTES);
    pool.wait(5);
    expect([pool.where(test), pool.where(pool.gang)]).toEqual(["starting", "queued"]);
    pool.wait(2);
    expect([pool.where(test), pool.where(pool.gang)]).toEqual(["queued", NODES]);
    pool.wait(24 * 60);
    expect(pool.stops).toHaveLength(1);
    const visibility = new Visibility(pool.state, "default");
    const why = describeFairPreemption({ view: pool.state, job: pool.job(test), now: pool.now, visibility });
    expect(why).toContain("did not start in its turn");
  });

  it("prepares on once no job waits for its GPUs", () => {
    const pool = new Pool();
    const test = pool.ask("alice", 1, FIVE_MINUTES);
    pool.wait(3);
    pool.cancel(pool.gang);
    pool.wait(60);
    expect(pool.job(test)).toMatchObject({ attempts: 1, state: { kind: "starting" } });
  });

  it("costs its array nothing if it is cancelled", () => {
    const pool = new Pool();
    const array = pool.submitArray(2, 1, gpus(1, FIVE_MINUTES));
    pool.wait(2);
    pool.cancel(memberId(array, 0));
    pool.wait(60);
    expect(pool.job(memberId(array, 1)).attempts).toBe(1);
  });

  it("prepares on beside a victim that does not need its GPU", () => {
    const pool = new Pool();
    pool.cancel(pool.gang);
    pool.stop(pool.gang);
    pool.runOn(NODES, "ada", 6, ON_NOTICE);
    pool.wait(31);
    pool.ask("bob", 4, { maxRunSeconds: 3_600 });
    pool.wait(2);
    const bystander = pool.ask("alice", 1, { maxRunSeconds: 60, nodeNames: { only: ["dev4"] } });
    pool.wait(30);
    expect([pool.stops.length, pool.job(bystander).attempts, pool.where(bystander)]).toEqual([
      1,
      1,
      "starting",
    ]);
  });

  it("costs its whole array the right to preempt, but no equal job", () => {
    const pool = new Pool();
    pool.isRegistryDown = true;
    pool.submitArray(40, 2, gpus(1, FIVE_MINUTES));
    pool.wait(6 * 60);
    expect(pool.stops).toHaveLength(1);
    pool.ask("alice", 1, FIVE_MINUTES);
    pool.wait(2);
    expect(pool.stops).toHaveLength(2);
  });
});

it("a reservation that has lapsed is no longer shown", () => {
  const pool = new Pool();
  const test = pool.ask("bob", 1, FIVE_MINUTES);
  pool.wait(2);
  pool.drain(["dev4"]);
  pool.finish(test);
  pool.wait(40);
  expect(explainWait(pool.state, pool.gang, pool.now)?.summary).toContain("dev4: drained");
});

it("an urgent job whose registry is down preempts ever more rarely, and says so", () => {
  const pool = new Pool();
  pool.isRegistryDown = true;
  const urgent = pool.ask("alice", 8, { priority: "high" });
  pool.wait(4);
  expect(pool.stops).toHaveLength(2);
  expect(explainWait(pool.state, urgent, pool.now)?.summary).toContain("did not start after 2 preemptions");
  pool.wait(20);
  expect(pool.stops).toHaveLength(3);
  pool.isRegistryDown = false;
  pool.wait(5);
  expect(pool.where(urgent)).toBe("starting");
});
