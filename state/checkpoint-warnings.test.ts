import { expect, it } from "vitest";
import { isAbout } from "../model/events/subscription.ts";
import type { JobSpec } from "../model/job/job.ts";
import { describeProblem, failsOnGuess, listCheckpointWarnings } from "./checkpoint-warnings.ts";
import { eventsOf } from "./events/events.fixture.ts";
import { runningJob, saveCheckpoint } from "./testing/checkpoint.fixture.ts";

/** A job whose second attempt has not read its checkpoint. */
function unreadJob() {
  const { cluster, job } = runningJob({ maxRetries: 1 });
  const fail = (): void => {
    cluster.exit(job, "dev1", 1);
    cluster.stop(job);
  };
  saveCheckpoint(cluster, job);
  fail();
  cluster.run(job, "dev1");
  cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, change: { kind: "unread", attempt: 2 } });
  const warnings = () => eventsOf(cluster.log).filter(({ kind }) => kind === "job.warning");
  return { cluster, job, fail, warnings };
}

it("raises one event for a warning that stays, and one for a warning that returns after each save", () => {
  const { cluster, job, warnings } = unreadJob();
  for (const step of [1, 2, 3]) {
    saveCheckpoint(cluster, job);
    const change = { kind: "problem", attempt: 2, problem: `${step}.pt was rewritten` } as const;
    cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, change });
  }
  expect(warnings().map(({ text }) => text)).toEqual([
    expect.stringMatching(/has not read the restored checkpoint$/),
    expect.stringContaining("To resume from that checkpoint"),
    expect.stringContaining("1.pt was rewritten"),
  ]);
  expect(eventsOf(cluster.log, true)).toEqual(expect.arrayContaining([...eventsOf(cluster.log)]));
});

it.each([
  ["job.succeeded job.failed job.cancelled job.idle job.hung job.exportFailed", true],
  ["job.failed node.lost node.unhealthy pool.trouble", true],
  ["job.warning", true],
  ["job.succeeded job.failed", false],
])("a subscription to %s hears of a warning: %s", (kinds, hears) => {
  const on = kinds.split(" ");
  const events = unreadJob().warnings();
  expect(events.map((event) => isAbout({ on, user: "alice" }, event))).toEqual([hears]);
  expect(events.map((event) => isAbout({ on, user: "bob" }, event))).toEqual([false]);
});

it("tells a job that has failed on an unread guess how to begin anew", () => {
  const { cluster, job, fail, warnings } = unreadJob();
  fail();
  expect(warnings().at(-1)?.text).toContain(`To begin anew: gpumesh job rerun ${job}.`);
  const steps = (cluster.job(job).steps ?? []).map((step) => ({ ...step, declaredAt: step.at }));
  expect(failsOnGuess({ ...cluster.job(job), steps })).toBe(false);
});

it("does not tell a job to begin anew that has saved since", () => {
  const { cluster, job, fail } = unreadJob();
  saveCheckpoint(cluster, job);
  fail();
  expect(cluster.job(job).state.kind).toBe("failed");
  expect(describeProblem(cluster.job(job))).not.toContain("anew");
});

it.each([
  [60_000, /^$/],
  [61_000, /a longer stopGrace$/],
  [700_000, /stopGrace is at most 10m/],
])("compares a save of %i ms with a grace period of a minute", (saveMs, warning) => {
  const { cluster, job } = runningJob({ savesOnNotice: true, stopGrace: "60s" });
  const timed = { ...cluster.job(job), saveMs };
  expect(listCheckpointWarnings(cluster.state, timed).join()).toMatch(warning);
  expect(describeProblem(timed)).toBe("");
});

/** The warnings of a job whose restart from a marked save has ended with this code, after so long. */
function afterRestart({
  spec = {} as Partial<JobSpec>,
  code = 1,
  ranMs = 0,
  isRead = false,
  saves = false,
  ownPaths = ["results", "my data"],
}) {
  const { cluster, job } = runningJob({ maxRetries: 1, ...spec });
  const { now: at } = cluster;
  const parts = [{ id: "a".repeat(64), bytes: 1_000, nodes: ["dev1", "dev2"] }];
  const snapshot = { generation: 2, kind: "marked" } as const;
  const step = { name: "1.1.2", at, attempt: 1, parts, snapshot, ...(ownPaths.length > 0 && { ownPaths }) };
  cluster.must({ kind: "noteCheckpoint", at, job, step });
  cluster.exit(job, "dev1", 1);
  cluster.stop(job);
  cluster.run(job, "dev1");
  cluster.skip(ranMs + 1);
  if (!isRead)
    cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, change: { kind: "unread", attempt: 2 } });
  if (saves) saveCheckpoint(cluster, job);
  cluster.exit(job, "dev1", code);
  if ("attempt" in cluster.job(job).state) cluster.stop(job);
  const raised = eventsOf(cluster.log).filter(({ kind }) => kind === "job.warning");
  return [...listCheckpointWarnings(cluster.state, cluster.job(job)), ...raised.map(({ text }) => text)].join(
    "\n",
  );
}

it.each([true, false])(
  "a restart that fails at once names the files that it found (has read: %s)",
  (isRead) => {
    const warnings = afterRestart({ isRead });
    expect(warnings).toContain("results, 'my data'");
    expect(warnings).toContain("gpumesh job rerun 1 --resume -- COMMAND");
    expect(warnings.includes("--resume-args")).toBe(!isRead);
  },
);

it("tells a batch script to submit its edited script, because a rerun cannot change that", () => {
  const toolkit = { kind: "customToolkit", commandLine: 'exec "/opt/slurm/batch" a.sh' } as const;
  expect(afterRestart({ spec: { toolkit } })).toContain("gpumesh job submit --resume-from 1 SCRIPT");
});

it.each([{ code: 0 }, { ranMs: 3_600_000 }, { saves: true }, { ownPaths: [] }])(
  "names no files after a restart with %j",
  (end) => {
    expect(afterRestart({ ...end, isRead: true })).toBe("");
  },
);

it("blames a program for an unread checkpoint only if it has got far enough to read it", () => {
  expect(afterRestart({ code: 0 })).toContain("make it load");
  expect(afterRestart({ saves: true })).toContain("make it load");
  expect(afterRestart({ ownPaths: [] })).toMatch(/^the job failed before it read .*--resume-args/);
});
