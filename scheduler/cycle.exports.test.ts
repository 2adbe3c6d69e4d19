import { assert, beforeEach, expect, it } from "vitest";
import { lastHolders } from "./autoscale/spared.ts";
import { describeExport, describeGroupExport } from "./explain/export-status.ts";
import { defined } from "../model/defined.ts";
import type { JobId } from "../model/ids.ts";
import { EXPORT_KIND, type ExportTask } from "../model/job/export.ts";
import { memberId } from "../model/job/job-array.ts";
import { EventWatch } from "../state/events/event-watch.ts";
import { findResultsTask, labelCopy, nextExportTask } from "../state/files/exports.ts";
import { recordsOf, restoreRecord, restoreState } from "../state/records.ts";
import { TestCluster } from "../state/testing/cluster.fixture.ts";

const to = (source: string) =>
  ({ bucket: { path: "/export", kind: "s3", source }, everySeconds: 0, merge: false }) as const;
const REFUSED = { message: "no access", isDenied: true, isPermanent: true } as const;

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
  cluster.register("a", { volumes: [{ kind: EXPORT_KIND }] });
});

function finish(job: JobId): JobId {
  cluster.run(job, "a");
  cluster.exit(job, "a");
  cluster.stop(job);
  return job;
}

function note(job: JobId, task: ExportTask, failure?: typeof REFUSED) {
  const revision = cluster.state.files.exports.get(job)?.revision;
  return {
    kind: "noteExport",
    at: cluster.now,
    job,
    folder: "f",
    task,
    ...defined({ failure, revision }),
  } as const;
}

/** Does the tasks that are due, and returns their kinds. */
function work(job: JobId, failing?: ExportTask["kind"]): string[] {
  const kinds = [];
  while (cluster.state.files.exporting.has(job)) {
    const task = nextExportTask(cluster.state, cluster.job(job), cluster.now);
    if (task === null) break;
    assert(kinds.push(task.kind) < 5, "a task is repeated");
    cluster.must(note(job, task, task.kind === failing ? REFUSED : undefined));
  }
  return kinds;
}

function setExport(job: JobId, source?: string): void {
  const added = source && { added: { target: to(source), by: "ann" } };
  cluster.must({
    kind: "setExport",
    at: cluster.now,
    requestId: `export-${cluster.log.length}`,
    job,
    ...added,
  });
}

const status = (job: JobId) => describeExport(cluster.state, cluster.job(job));
const spared = () => [...lastHolders({ committed: cluster.state } as never).keys()];

it("a failed export keeps the files but no machine, and waits for its repair", () => {
  const job = finish(cluster.submit({ export: to("models") }));
  expect(spared()).toEqual(["a"]);
  expect(work(job, "results")).toEqual(["check", "results"]);
  expect(status(job)).toMatchObject({ pending: true, stopped: true, problem: "no access" });
  expect(spared()).toEqual([]);
  setExport(job);
  work(job);
  expect(status(job)).toMatchObject({ pending: false, results: "results", problem: "" });
});

it("the results follow a failed checkpoint, and the export stays open", () => {
  const job = finish(cluster.submit({ export: to("models") }));
  const steps = [
    { name: "1", attempt: 1, at: cluster.now, parts: [{ id: "e".repeat(64), bytes: 1, nodes: ["a"] }] },
  ];
  restoreRecord(cluster.state, { kind: "job", job: { ...cluster.job(job), steps } } as never);
  expect(work(job, "checkpoint")).toEqual(["check", "checkpoint", "results"]);
  expect(status(job)).toMatchObject({ results: "results", stopped: true });
  setExport(job);
  expect(work(job)).toEqual(["check", "checkpoint", "results"]);
  for (const source of [undefined, "other"]) {
    setExport(job, source);
    expect(work(job)).toEqual(["check", "checkpoint", "results"]);
    expect(status(job)?.checkpoint).toContain("00001");
  }
});

it("a copy to the earlier URL does not count for the new one", () => {
  const job = finish(cluster.submit({ export: to("models") }));
  const late = note(job, { kind: "results", attempt: 1, copy: "results", merge: false });
  setExport(job, "other");
  expect(cluster.apply(late)).toMatchObject({ code: "stale" });
});

it("an array's new export covers its ended and its later tasks, also after a restore in any order", () => {
  const array = cluster.submitArray(2);
  const first = finish(memberId(array, 0));
  setExport(array, "models");
  const second = finish(memberId(array, 1));
  const records = [...recordsOf(cluster.state)];
  for (const order of [records, records.toReversed()])
    expect(new Set(restoreState(order, 1).files.exporting.keys())).toEqual(new Set([first, second]));
  work(first, "results");
  expect(describeGroupExport(cluster.state, array)?.stopped).toBeUndefined();
  work(second);
  expect(describeGroupExport(cluster.state, array)?.stopped).toBe(true);
  setExport(array, "models");
  expect(new Set(cluster.state.files.exporting.keys())).toEqual(new Set([first, second]));
  cluster.must({
    kind: "removeJobs",
    at: cluster.now,
    requestId: "remove",
    by: "ann",
    jobs: [array, first, second],
  });
  expect(cluster.state.files.exports.size).toBe(0);
});

it("a failure raises one event, and another after each repair", () => {
  const job = finish(cluster.submit({ export: to("models") }));
  const watch = new EventWatch();
  const events = () => watch.eventsOf(cluster.state, [`export/${job}`], { index: 1, at: 0 });
  for (let round = 0; round < 2; round++) {
    work(job, "results");
    expect([...events(), ...events()]).toMatchObject([{ kind: "job.exportFailed", job }]);
    setExport(job);
    expect(events()).toEqual([]);
  }
});

it("the results of a later run sort after all earlier ones, also after those that a restore has forgotten", () => {
  const copyOf = (job: JobId) => {
    const task = findResultsTask(cluster.state, cluster.job(job));
    assert(task?.kind === "results");
    return `${task.copy}.complete`;
  };
  const job = cluster.submit({ export: to("models") });
  const backup = [...cluster.log];
  const first = copyOf(finish(job));
  const ran = cluster.job(job);
  const ended = { ...ran, endedAt: "endedAt" in ran.state ? ran.state.endedAt : 0 };
  const change = { kind: "requeue", hold: false, ended } as never;
  cluster.must({ kind: "changeJob", at: cluster.now, requestId: "again", job, change, by: "alice" });
  const second = copyOf(finish(job));

  cluster = new TestCluster();
  for (const command of backup) cluster.must(command);
  cluster.skip(3_600_000);
  cluster.state.setMesh({ ...cluster.state.mesh!, recoveryEpoch: 6e7, restoreEpoch: 6e7, jobFloor: job });
  const third = copyOf(finish(job));

  expect([third, second, first].toSorted()).toEqual(["results.complete", second, third]);
  expect(new Set([first, second, third]).size).toBe(3);
});

it("results say how their run has ended", () => {
  const job = cluster.submit({ export: to("models") });
  cluster.run(job, "a");
  cluster.exit(job, "a", 3);
  cluster.stop(job);
  const task = findResultsTask(cluster.state, cluster.job(job))!;
  expect(labelCopy(cluster.state, cluster.job(job), task).facts).toEqual([
    `job: ${job}`,
    "attempt: 1",
    "state: failed",
    "exit code: 3",
  ]);
});

const SNAPSHOTS = {
  settings: ["quiet", 100],
  save: ["quiet", 1e9],
  logs: ["forced", 0],
  busy: ["forced", 1e9],
} as const;

it.each([
  ["save busy end", [0]],
  ["busy end", [0]],
  ["settings busy end", [0, 1]],
  ["save save settings end", [1, 2]],
  ["save save settings settings settings end", [1, 4]],
  ["logs end", []],
  ["busy", []],
  ["save wait wait wait busy busy", [0]],
  ["save busy busy busy", [0, 3]],
  ["busy busy save busy", [2]],
  ["settings busy retry busy", [0, 3]],
])(
  "with an interval of two minutes, the minutes '%s' export the snapshots of the minutes %j",
  (minutes, exported) => {
    const checkpoint = { path: "out", savedBy: "everyNode", automatic: true } as const;
    const job = cluster.submit({ checkpoint, maxRetries: 1, export: { ...to("models"), everySeconds: 120 } });
    cluster.must(note(job, { kind: "check" }));
    cluster.run(job, "a");
    const startedAt = cluster.now;
    for (const [minute, event] of minutes.split(" ").entries()) {
      if (event === "end" || event === "retry") {
        cluster.exit(job, "a", event === "end" ? 0 : 1);
        cluster.stop(job);
      }
      if (event === "retry") cluster.run(job, "a");
      if (!(event in SNAPSHOTS)) continue;
      const [kind, savedBytes] = SNAPSHOTS[event as keyof typeof SNAPSHOTS];
      const step = {
        name: String(minute),
        attempt: cluster.attempt(job).number,
        at: startedAt + minute * 60_000,
        parts: [{ id: String(minute).repeat(64), bytes: 1, nodes: ["a"] }],
        snapshot: { generation: minute, kind },
        savedBytes,
      };
      cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, step });
    }
    const names = [];
    for (let round = 0; round < 4; round++) {
      cluster.skip(600_000);
      const task = nextExportTask(cluster.state, cluster.job(job), cluster.now);
      if (task?.kind !== "checkpoint") break;
      names.push(Number(task.name));
      cluster.must(note(job, task));
    }
    expect(names).toEqual(exported);
  },
);
