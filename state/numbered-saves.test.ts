import { expect, it } from "vitest";
import type { CheckpointRecord } from "../model/job/checkpoint.ts";
import { HELD_SAVES_MAX, HOLD_MS } from "./numbered-saves.ts";
import { runningJob } from "./testing/checkpoint.fixture.ts";
import { EventWatch } from "./events/event-watch.ts";
import { memberId } from "../model/job/job-array.ts";

function start() {
  const { cluster, job } = runningJob();
  let generation = 1;
  const snapshot = (labels: Partial<CheckpointRecord>): CheckpointRecord => {
    cluster.skip(1_000);
    const at = cluster.now;
    const step = {
      name: String(at),
      at,
      attempt: cluster.attempt(job).number,
      parts: [{ id: at.toString(16).padStart(64, "0"), bytes: 1, nodes: ["dev1", "dev2"] }],
      snapshot: { generation: ++generation, kind: "quiet" },
      ...labels,
    } as const;
    cluster.must({ kind: "noteCheckpoint", at, job, step });
    return step;
  };
  const save = (count = 1) =>
    Array.from({ length: count }, () => snapshot({ declaredAt: cluster.now, declaredBy: "mark" }));
  const hold = (from: number) =>
    cluster.must({
      kind: "noteCheckpoint",
      at: cluster.now,
      job,
      change: { kind: "hold", from, until: cluster.now + HOLD_MS },
    });
  const numbers = () => cluster.job(job).steps?.map(({ saveNumber }) => saveNumber);
  return { cluster, job, snapshot, save, hold, numbers };
}

it("numbers the declared saves over all attempts, and no guess", () => {
  const { cluster, job, snapshot, save, numbers } = start();
  save();
  snapshot({});
  expect(numbers()).toEqual([1, undefined]);
  cluster.stop(job);
  cluster.run(job, "dev2");
  save();
  expect(numbers()?.at(-1)).toBe(2);
});

it("numbers and keeps the first snapshot of a save, also if it is declared again", () => {
  const { cluster, job, snapshot, numbers } = start();
  const labels = { declaredAt: cluster.now, declaredBy: "mark" } as const;
  const { name } = snapshot(labels);
  snapshot({ name, declaredAt: labels.declaredAt, declaredBy: "exit" });
  for (let later = 0; later < 3; later++) snapshot(labels);
  expect(numbers()).toEqual([1, undefined, undefined]);
  expect(cluster.job(job).declaredSaves).toBe(1);
});

it.each([
  [{ hasNewWeights: true }, 2],
  [{}, 1],
] as const)("counts the last snapshot of a success only for new weights: %o", (labels, count) => {
  const { cluster, job, snapshot, save } = start();
  save();
  snapshot(labels);
  cluster.exit(job, "dev1");
  cluster.stop(job);
  expect(cluster.job(job)).toMatchObject({ state: { kind: "succeeded" }, declaredSaves: count });
});

it("keeps the saves that a loop has yet to take, until its hold expires", () => {
  const { cluster, save, hold, numbers } = start();
  hold(2);
  save(6);
  expect(numbers()).toEqual([2, 3, 4, 5, 6]);
  cluster.skip(HOLD_MS / 2);
  hold(4);
  cluster.skip(HOLD_MS / 2);
  save();
  expect(numbers()).toEqual([4, 5, 6, 7]);
  cluster.skip(HOLD_MS / 2);
  save();
  expect(numbers()).toEqual([7, 8]);
});

it("limits the held saves and the holds, and lets no hold end early for that", () => {
  const { cluster, job, save, hold, numbers } = start();
  for (let from = 1; from <= 3 * HELD_SAVES_MAX; from++) {
    cluster.skip(1_000);
    hold(from);
  }
  save(HELD_SAVES_MAX);
  expect(cluster.job(job).saveHolds).toHaveLength(HELD_SAVES_MAX);
  expect(numbers()?.[0]).toBe(1);
  save();
  expect(numbers()?.[0]).toBe(2);
});

it("makes one event of each save, with the source that --data takes", () => {
  const { cluster, job, snapshot } = start();
  const watch = new EventWatch();
  const key = `job/${job}` as const;
  watch.restored(key, { kind: "job", job: cluster.job(job) });
  const labels = { declaredAt: cluster.now, declaredBy: "mark", markPath: "step-5/state.json" } as const;
  const events = [labels, labels, {}].flatMap((one) => {
    snapshot(one);
    return watch.eventsOf(cluster.state, [key], { index: 1, at: cluster.now });
  });
  expect(events).toMatchObject([{ kind: "job.checkpointed", job }]);
  expect(events[0]?.text).toContain(`job://${job}@save1/out/step-5`);
});

it("gives no hold to a task that waits in its array", () => {
  const { cluster } = start();
  const job = memberId(cluster.submitArray(3, 1), 2);
  const change = { kind: "hold", from: 1, until: cluster.now + HOLD_MS } as const;
  expect(cluster.apply({ kind: "noteCheckpoint", at: cluster.now, job, change })).toMatchObject({
    code: "stale",
  });
});
