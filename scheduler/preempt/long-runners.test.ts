import { describe, expect, it } from "vitest";
import { orderByArrival, plan, preemptOnlyByPriority } from "../cycle.fixture.ts";
import { nextDue } from "../cycle.ts";
import type { JobId } from "../../model/ids.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { needIn } from "../../state/queue-order.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";

const HOUR_MS = 3_600_000;
const sized = (gpus: number): Partial<JobSpec> => ({ shape: { kind: "share", gpus, slots: 1 } });

/** Carries out what the scheduler wants. Jobs start and leave at once. Returns those that run. */
function settle(on: TestCluster): readonly JobId[] {
  for (let commands = plan(on); commands.length > 0; commands = plan(on))
    for (const command of commands) {
      on.must(command);
      if (command.kind === "placeGang") on.prepare(command.job);
      if (command.kind === "makeRoom") for (const { job } of command.victims) on.stopAfterSave(job);
    }
  return [...on.state.activeJobs()].map(({ id }) => id);
}

function finish(on: TestCluster, job: JobId): void {
  on.exit(job, "dev1");
  on.stop(job);
}

/** A node with 4 GPUs, which one job of alice fills. It runs in place. */
function filledBy(spec: Partial<JobSpec>): { readonly on: TestCluster; readonly long: JobId } {
  const on = new TestCluster();
  on.register("dev1", { gpus: 4 });
  const long = on.submit(
    { name: "long", workingDirectory: "/nfs/run", ...sized(4), ...spec },
    undefined,
    "alice",
  );
  settle(on);
  return { on, long };
}

const short = { name: "short", ...sized(4), maxRunSeconds: 3_600 };

describe("a job without a time limit", () => {
  it("is preempted once it has had four times what a job of its owner needs, and then goes on", () => {
    const { on, long } = filledBy({ savesOnNotice: true });
    const startedAt = on.now;
    const small = on.submit({ ...short, maxRunSeconds: 1_800 }, undefined, "alice");
    on.skip(HOUR_MS);
    const due = nextDue(on.state, on.now) ?? 0;
    expect((due - startedAt) / HOUR_MS).toBeCloseTo(2, 2);
    on.skip(due - on.now - 60_000);
    expect(settle(on)).toEqual([long]);
    on.skip(60_000);
    expect(settle(on)).toEqual([small]);
    expect(on.job(long).history[0]?.outcome).toMatchObject({
      reason: `job ${small} of alice (much smaller) takes its place; no work was lost, if the program loads its save`,
    });
    expect(needIn(on.state, on.job(long))).toMatchObject({ gpus: 4, from: "run" });
    finish(on, small);
    expect(settle(on)).toEqual([long]);
  });

  it("is preempted by a job of which nothing is known, as if that ran for an hour", () => {
    const { on, long } = filledBy({ savesOnNotice: true });
    const fresh = on.submit({ name: "fresh", ...sized(4) }, undefined, "alice");
    on.skip(3.9 * HOUR_MS);
    expect(settle(on)).toEqual([long]);
    on.skip(0.2 * HOUR_MS);
    expect(settle(on)).toEqual([fresh]);
  });

  it("waits for its next save if it does not save on notice", () => {
    const { on, long } = filledBy({});
    on.must({ kind: "noteCheckpoint", at: on.now + 1, job: long });
    on.skip(10 * HOUR_MS);
    const small = on.submit(short, undefined, "alice");
    on.skip(120_000);
    expect(settle(on)).toEqual([long]);
    on.must({ kind: "noteCheckpoint", at: on.now, job: long });
    expect(settle(on)).toEqual([small]);
  });

  it.each([
    ["never saves", {}, () => {}],
    ["is in a pool that goes by arrival", { savesOnNotice: true }, orderByArrival],
    ["is in a pool with `preemption: priority`", { savesOnNotice: true }, preemptOnlyByPriority],
  ] as const)("stays if it %s", (_, spec, setUp) => {
    const { on, long } = filledBy(spec);
    setUp(on);
    on.submit(short, undefined, "alice");
    on.skip(100 * HOUR_MS);
    expect(settle(on)).toEqual([long]);
  });
});
