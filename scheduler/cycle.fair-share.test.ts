import { describe, expect, it } from "vitest";
import { orderByArrival, plan } from "./cycle.fixture.ts";
import type { JobSpec } from "../model/job/job.ts";
import { TestCluster } from "../state/testing/cluster.fixture.ts";
import { lagsAt } from "../state/queue-order.ts";

const whole = { shape: { kind: "share", gpus: 4, slots: 1 } } as const;
const HOUR_MS = 3_600_000;
const dayMs = 24 * HOUR_MS;

/** One node, at the start of a day. Accounts are halved at midnight. */
function cluster(): TestCluster {
  const made = new TestCluster();
  made.register("dev1", { gpus: 4 });
  made.skip(dayMs - (made.now % dayMs));
  return made;
}

function submit(on: TestCluster, user: string, count: number, spec: Partial<JobSpec> = whole): void {
  for (let i = 0; i < count; i++) on.submit(spec, undefined, user);
}

/**
 * Runs all jobs, each for an hour. Returns the first letters of the users, in the order in which their jobs started.
 */
function runAll(on: TestCluster): string {
  let begun = "";
  for (;;) {
    for (const command of plan(on)) {
      on.must(command);
      if (command.kind === "placeGang") begun += on.job(command.job).submittedBy[0];
    }
    const running = [...on.state.activeJobs()];
    if (running.length === 0) return begun;
    for (const { id } of running) {
      on.prepare(id);
      on.start(id);
    }
    // The starts change who is first, and so who has the reservation.
    on.skip(HOUR_MS);
    for (const command of plan(on)) on.must(command);
    for (const { id } of running) {
      on.exit(id, "dev1");
      on.stop(id);
    }
  }
}

describe("users who ask for more than there is", () => {
  it("take turns, even if one of them submitted many jobs first", () => {
    const on = cluster();
    submit(on, "alice", 8);
    submit(on, "bob", 4);
    expect(runAll(on)).toBe("ababababaaaa");
  });

  it("get equal numbers of GPUs, not of jobs, where size does not count", () => {
    const on = cluster();
    orderByArrival(on);
    submit(on, "alice", 4);
    submit(on, "bob", 8, { shape: { kind: "share", gpus: 2, slots: 1 } });
    expect(runAll(on)).toBe("abbabbabbabb");
  });

  it("take turns with the tasks of an array too", () => {
    const on = cluster();
    on.submitArray(6, null, whole);
    submit(on, "bob", 3);
    expect(runAll(on)).toBe("abababaaa");
  });

  it("wait longer after they have used much, until that is forgotten", () => {
    const on = cluster();
    submit(on, "alice", 4);
    expect(runAll(on)).toBe("aaaa");
    submit(on, "alice", 4);
    submit(on, "bob", 6);
    expect(runAll(on)).toBe("bababababb");
    on.skip(60 * dayMs);
    submit(on, "alice", 2);
    submit(on, "bob", 2);
    expect(runAll(on)).toBe("abab");
  });

  it("are passed by less urgent jobs of others by no more than one step of priority", () => {
    const on = cluster();
    submit(on, "alice", 40);
    runAll(on);
    const job = on.job(on.submit({ ...whole, priority: "high" }));
    const lag = lagsAt(on.state, on.now)(job);
    expect(lag).toBeGreaterThan(dayMs);
    expect(lag).toBeLessThan(7 * dayMs);
    submit(on, "bob", 1);
    expect(runAll(on)).toBe("ab");
  });

  it("wait longer for what others of their workspace have used", () => {
    const on = cluster();
    submit(on, "alice", 2, { ...whole, workspace: "vision" });
    runAll(on);
    submit(on, "bob", 2, { ...whole, workspace: "vision" });
    submit(on, "carol", 2, { ...whole, workspace: "speech" });
    expect(runAll(on)).toBe("cbcb");
  });
});

describe("an urgent job that makes others leave", () => {
  it("gets their place, even if its user has had more than theirs", () => {
    const on = cluster();
    submit(on, "alice", 10);
    runAll(on);
    const [first, second] = ["bob", "carol"].map((user) =>
      on.submit({ shape: { kind: "share", gpus: 2, slots: 1 } }, undefined, user),
    );
    if (first === undefined || second === undefined) throw new Error("two were submitted");
    for (const id of [first, second]) on.run(id, "dev1");
    const urgent = on.submit({ ...whole, priority: 1 });
    for (const command of plan(on)) on.must(command);
    expect([first, second].map((id) => on.job(id).state.kind)).toEqual(["terminating", "terminating"]);
    for (const id of [first, second]) on.stop(id);
    for (const command of plan(on)) on.must(command);
    expect(on.job(urgent).state.kind).toBe("starting");
  });
});
