import { describe, expect, it } from "vitest";
import { FairPool, ON_NOTICE, ON_TIMER, ONLY_DIRECTORY } from "./cycle.fair-pool.fixture.ts";
import { describeUnsavedWork } from "./explain/unsaved-work.ts";
import type { JobSpec } from "../model/job/job.ts";
import { mayBackfill, whyNeverPreempted } from "../state/protection.ts";
import { testExit } from "../state/testing/cluster.fixture.ts";

const ON_COPY = { code: { id: "0".repeat(64), bytes: 1, nodes: ["dev1"] } };
const VOLUME = "$GPUMESH_MOUNT_ROOT/nfs/run";
const entering = (folder: string): Partial<JobSpec> => ({
  toolkit: { kind: "customToolkit", commandLine: `cd '${folder}' 2>/dev/null; train` },
});

/** A training of ada fills the pool, and has just declared a save when the turn of bob's short job comes. */
function contest(spec: Partial<JobSpec>, way: string, waiting: Partial<JobSpec> = {}) {
  const pool = new FairPool(1, 0);
  const training = pool.runOn("dev1", "ada", 8, {
    ...spec,
    ...(way === "notice" && { savesOnNotice: true }),
  });
  const short = pool.ask("bob", 1, { maxRunSeconds: 300, ...waiting });
  pool.skip(120_000);
  if (way === "mark") pool.must(pool.report(training, "dev1", { kind: "saved", at: pool.now }));
  return { pool, training, short };
}

describe.each(["mark", "notice"])("a job that declares its saves by %s", (way) => {
  it.each([
    ["in place", { workingDirectory: "/nfs/run" }],
    ["in the folder that its command enters", entering("/nfs/run")],
    ["on a volume", { workingDirectory: VOLUME }],
    [
      "on a copy, with its directory on a volume",
      { ...ON_COPY, checkpoint: { ...ON_TIMER.checkpoint, path: VOLUME } },
    ],
    [
      "on a copy, with its directory on a shared disk",
      { ...ON_COPY, checkpoint: { ...ON_NOTICE.checkpoint, path: "/nfs/run" } },
    ],
  ])("is preempted %s", (_, spec) => {
    const { pool } = contest(spec, way);
    pool.after(0, "leave");
    expect(pool.stops).toEqual(["1 for 2 by shortJob"]);
  });

  it.each([
    ["on a copy", ON_COPY],
    ["in an empty folder", {}],
    ["in its temporary folder", { workingDirectory: "$GPUMESH_JOB_TEMP/run" }],
  ])("is spared %s without a checkpoint directory, and borrows no GPUs", (_, spec) => {
    const { pool, training } = contest(spec, way);
    pool.after(0);
    expect(pool.stops).toEqual([]);
    expect(whyNeverPreempted(pool.job(training), pool.now)).toMatch(/--checkpoint/);
    expect(mayBackfill(pool.state, pool.job(training), pool.now)).toBe(false);
    expect(describeUnsavedWork([pool.job(training)], pool.now)).toMatch(
      /^2m\w* of unsaved work, no checkpoint$/,
    );
  });

  it("is told of its loss if a higher priority takes its copy", () => {
    const { pool, training } = contest(ON_COPY, way, { priority: "high" });
    pool.after(0, "stay");
    const stopped = { kind: "stopped", exits: [testExit(0, "stopped")], savers: "exited" } as const;
    pool.must(pool.report(training, "dev1", stopped));
    expect(pool.job(training).state).toMatchObject({
      because: expect.stringMatching(/all 2m\w* of its work was lost.*--checkpoint/),
    });
  });
});

it.each([{}, { isOnlyBeside: true as const }])(
  "a job on a copy is preempted after a marked snapshot: %j",
  (step) => {
    const { pool, training } = contest({ ...ON_COPY, ...ON_TIMER }, "snapshot");
    pool.save(training, step);
    pool.after(0);
    expect(pool.stops).toHaveLength(1);
  },
);

it("a job that has only unpacked its data is not told that it resumes from a snapshot", () => {
  const { pool, training } = contest({ ...ON_COPY, ...ONLY_DIRECTORY }, "snapshot", { priority: "high" });
  pool.save(training, { isPreparation: true, snapshot: { generation: 2, kind: "quiet" } });
  pool.after(0);
  expect(pool.job(training).state).toMatchObject({
    because: expect.stringMatching(/; it declared no save in its last \w+$/),
  });
});

it("a job that saves on notice is preempted, although it has only unpacked its data so far", () => {
  const { pool, training } = contest({ ...ON_COPY, ...ON_NOTICE }, "notice");
  pool.save(training, { isOnlyBeside: true, snapshot: { generation: 2, kind: "quiet" } });
  pool.after(0);
  expect(pool.stops).toHaveLength(1);
});

it("a leader of the last release may still preempt a job on a copy, because all voters apply its log alike", () => {
  const { pool, training, short } = contest(ON_COPY, "notice");
  const victims = [{ job: training, attempt: 1, rule: "shortJob" as const }];
  pool.must({ kind: "makeRoom", at: pool.now, job: short, victims, room: [], freeAt: null });
  expect(pool.where(training)).toBe("terminating");
});
