import { expect, it } from "vitest";
import { FairPool } from "./cycle.fair-pool.fixture.ts";
import type { JobSpec } from "../model/job/job.ts";
import { adviseDeclaringSaves } from "./explain/undeclared-saves.ts";

const checkpoint = { path: "out", savedBy: "everyNode", automatic: true } as const;

function advise(more: Partial<JobSpec>, pool = new FairPool(1)): string | undefined {
  const { spec } = pool.job(pool.ask("ann", 1, { checkpoint, ...more }));
  return adviseDeclaringSaves(pool.state, spec);
}

it("offers marks only where they let a job start on reserved GPUs", () => {
  expect(advise({})).toMatch(/--saves-on-notice, or name .* --checkpoint-mark/);
  expect(advise({ checkpointMark: "last.pt" })).toBeUndefined();
  expect(advise({ workingDirectory: "/home/ann" })).toMatch(/--saves-on-notice\. The job/);
});

it("says nothing in a pool without fair preemption", () => {
  expect(advise({}, new FairPool(1, null))).toBeUndefined();
});

it.each<Partial<JobSpec>>([
  { savesOnNotice: true },
  { checkpoint: { path: "out", savedBy: "everyNode" } },
  { onNodeLost: "fail" },
  {
    checkpoint: { ...checkpoint, path: "." },
    toolkit: { kind: "customToolkit", commandLine: 'exec "$GPUMESH_BIN/slurm/batch" -- train.sh' },
  },
])("says nothing to a job with %j", (more) => {
  expect(advise(more)).toBeUndefined();
});
