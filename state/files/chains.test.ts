import { beforeEach, expect, it, vi } from "vitest";
import { defined } from "../../model/defined.ts";
import { nodeId, type JobId } from "../../model/ids.ts";
import { indexSet } from "../../model/index-set.ts";
import type { CheckpointRecord } from "../../model/job/checkpoint.ts";
import { memberId } from "../../model/job/job-array.ts";
import type { Dependency, JobSpec } from "../../model/job/job.ts";
import { endedDetails } from "../../model/job/job-change.ts";
import { NODE_TIMEOUT_MS_DEFAULT } from "../../model/job/pause.ts";
import { resultsKey } from "../../model/job/results.ts";
import { sidecarId } from "../../model/job/components.ts";
import { hasLeftFiles } from "../../model/job/last-run.ts";
import { ofInputs } from "../artifacts/catalogue.ts";
import { TestCluster, testComponents } from "../testing/cluster.fixture.ts";
import { runToEnd } from "../testing/run-to-end.fixture.ts";
import { whyChainIsBroken, withChain } from "./chains.ts";
import { locateInputs } from "./inputs.ts";
import { neededInputs } from "./results.ts";

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
  for (const name of ["n1", "n2"]) cluster.register(name);
});

const upload = (digit: string) => ({ id: digit.repeat(64), bytes: 1, nodes: ["n1"] });
const HERE = { copiedFrom: "/data/project", code: upload("a") };
const submit = (spec: Partial<JobSpec> = {}, user = "alice"): JobId =>
  cluster.submit({ ...HERE, ...spec }, undefined, user);
const after = (job: JobId, rule: Dependency["rule"] = "afterok") => ({ after: [{ rule, job }] });
const run = (job: JobId, exitCode = 0) => runToEnd(cluster, job, exitCode);

function ended(spec: Partial<JobSpec> = {}, exitCode = 0): JobId {
  const job = submit(spec);
  run(job, exitCode);
  return job;
}

const request = () => ({ at: cluster.now, requestId: `change-${cluster.log.length}`, by: "alice" });
const remove = (job: JobId) => cluster.apply({ kind: "removeJobs", ...request(), jobs: [job] });
const update = (job: JobId, dependencies: Pick<JobSpec, "after">) =>
  cluster.must({ kind: "changeJob", ...request(), job, change: { kind: "update", update: dependencies } });

it("a job gets the files of its whole chain, in the order in which the jobs ended", () => {
  const first = submit();
  const [left, right] = [submit(after(first)), submit(after(first))];
  const last = submit({ after: [...after(left).after, ...after(right).after] });
  const apart = submit();
  const inputs = [first, apart, right, left, last].map((job) => run(job));
  expect(inputs).toEqual([[], [], [first], [first], [first, right, left]]);
});

it.each(["afternotok", "after"] as const)("%s brings what a failed job has left", (rule) => {
  const failed = ended({}, 1);
  expect(run(submit(after(failed, rule)))).toEqual([failed]);
});

it("afterstart, orderOnly, another folder and another user bring nothing", () => {
  const first = ended();
  const others = [
    submit(after(first, "afterstart")),
    submit({ ...after(first), orderOnly: true }),
    submit({ ...after(first), copiedFrom: "/data/project2" }),
    submit(after(first), "bob"),
  ];
  expect(others.flatMap((job) => run(job))).toEqual([]);
});

it("the chain goes on through a job of another folder, and through one that never ran", () => {
  const first = ended();
  const cancelled = submit(after(ended({ ...after(first), copiedFrom: "/other" })));
  cluster.cancel(cancelled);
  expect(run(submit(after(cancelled, "after")))).toEqual([first]);
});

it("named inputs come last, bring their chain along, and are passed on", () => {
  const [prepare, foreign] = [ended(), ended({ copiedFrom: "/other" })];
  const train = ended(after(prepare));
  const score = submit({ ...after(train), inputsFrom: [train, foreign] });
  expect(run(score)).toEqual([prepare, train, foreign]);
  expect(run(submit(after(score)))).toEqual([prepare, foreign, train, score]);
  expect(run(submit({ ...after(train), inputsFrom: [train], orderOnly: true }))).toEqual([train]);
});

it("a singleton follows its namesakes, whether or not they have ended at its submit", () => {
  const singleton = { name: "train", singleton: true } as const;
  const [quick, slow] = [ended({ name: "train" }), submit({ name: "train" })];
  ended({ name: "other" });
  const [second, third] = [submit(singleton), submit(singleton)];
  expect([slow, second, third].map((job) => run(job))).toEqual([[], [quick, slow], [quick, slow, second]]);
  const fresh = ended({ ...singleton, orderOnly: true });
  expect(run(submit(singleton))).toEqual([fresh]);
});

it("with aftercorr a task follows its counterpart, and a later job all tasks", () => {
  const first = cluster.submitArray(2, null, HERE);
  const second = cluster.submitArray(2, null, { ...HERE, ...after(first, "aftercorr") });
  const last = submit(after(second));
  const [a0, a1, b0, b1] = [memberId(first, 0), memberId(first, 1), memberId(second, 0), memberId(second, 1)];
  expect([a0, a1, b1, b0, last].map((job) => run(job))).toEqual([[], [], [a1], [a0], [a0, a1, b1, b0]]);
});

it("finds the one task that has run, far up a chain of arrays whose other tasks are alike", () => {
  const first = cluster.submitArray(9, null, HERE);
  const follow = (source: JobId) => cluster.submitArray(9, null, { ...HERE, ...after(source, "aftercorr") });
  const second = follow(first);
  const third = follow(second);
  const task = memberId(first, 6);
  run(task);
  expect(neededInputs(cluster.state).get(task)).toBe(second);
  cluster.cancel(second);
  expect(remove(task)).toMatchObject({ kind: "applied" });
  expect(() => follow(third)).toThrow(`job ${task}, which was removed`);
});

it.each([false, true])("reads few tasks of a chain of arrays whose first has run (inputs: %s)", (named) => {
  const [size, stages] = [40, 20];
  const first = cluster.submitArray(size, null, HERE);
  let last = first;
  for (let stage = 1; stage < stages; stage++) {
    const inputs = named ? { inputsFrom: [last] } : {};
    last = cluster.submitArray(size, null, { ...HERE, ...after(last, "aftercorr"), ...inputs });
  }
  const tasks = Array.from({ length: size }, (_, index) => memberId(first, index));
  for (const task of tasks) run(task);
  const reads = vi.spyOn(cluster.state, "job");
  expect(whyChainIsBroken(cluster.state, cluster.state.array(last)!)).toBeNull();
  const needed = neededInputs(cluster.state);
  expect(tasks.filter((task) => !needed.has(task))).toEqual([]);
  expect(new Set(reads.mock.calls.flat()).size).toBeLessThanOrEqual(size + 2 * stages);
});

it("an update and a rerun keep the jobs that have ended", () => {
  const [done, dropped, added] = [ended(), submit(), submit()];
  const job = submit({ after: [...after(done).after, ...after(dropped).after] });
  update(job, after(added));
  const { after: _, ...again } = cluster.job(job).spec;
  for (const other of [dropped, added]) run(other);
  expect([run(job), run(submit(again))]).toEqual([
    [done, added],
    [done, added],
  ]);
});

it("only a later upload can have edits of the user", () => {
  const early = submit({ code: upload("b") });
  const first = ended();
  update(early, after(first));
  const flags = [early, submit(after(first)), submit({ ...after(first), code: upload("c") })].map((job) => {
    cluster.run(job, "n1");
    const [input] = cluster.attempt(job).inputs ?? [];
    cluster.exit(job, "n1");
    cluster.stop(job, "n1");
    return input?.hasOlderUpload;
  });
  expect(flags).toEqual([undefined, undefined, true]);
});

it("the files of a chain stay while a job waits for them, and a removed job is refused", () => {
  const first = ended({}, 1);
  const second = ended(after(first, "after"));
  const waiting = submit(after(second));
  expect(Object.fromEntries(neededInputs(cluster.state))).toEqual({ [first]: waiting, [second]: waiting });
  expect(remove(first)).toMatchObject({ kind: "refused" });
  cluster.cancel(waiting);
  expect(remove(first)).toMatchObject({ kind: "applied" });
  expect(() => submit(after(second))).toThrow(/job 1, which was removed.*--order-only/);
});

it("refuses a chain between a folder and its subfolder, or after a huge array", () => {
  const first = submit();
  expect(() => submit({ ...after(first), copiedFrom: `${HERE.copiedFrom}/eval` })).toThrow("from one folder");
  const array = cluster.submitArray(1_001, null, HERE);
  expect(() => submit(after(array))).toThrow("the limit is 1000");
  expect(cluster.job(submit({ ...after(array), orderOnly: true })).spec.follows).toBeUndefined();
});

const plan = (job: JobId) => locateInputs(cluster.state, cluster.job(job), cluster.now);
const locate = (job: JobId) => plan(job).inputs ?? [];
const listParts = (job: JobId) => locate(job).flatMap(({ parts }) => parts);
const SINGLETON = { name: "nightly", singleton: true } as const;

it("repeated tasks replace the failed ones for a later job, and get nothing of their array themselves", () => {
  const map = { ...HERE, items: { batch: 5 } as NonNullable<JobSpec["items"]> };
  const first = cluster.submitArray(2, null, map);
  run(memberId(first, 0), 1);
  run(memberId(first, 1));
  const again = cluster.submitArray(1, null, { ...map, follows: [{ job: first, isContinued: true }] });
  expect(run(memberId(again, 0))).toEqual([]);
  const jobs = [memberId(again, 0), memberId(first, 1)];
  expect(locate(submit(after(again)))).toMatchObject([
    { job: first, parts: [{ job: jobs[0], index: 0 }, { job: jobs[1] }] },
  ]);
  expect(locate(submit({ ...after(again), inputsFrom: [again] }))).toMatchObject([
    { job: again, parts: jobs.map((job) => ({ job })) },
  ]);
});

it("a job passes on the files of the job that it resumes, unless it is rerun from scratch", () => {
  const first = ended({}, 1);
  const asked = cluster.job(submit());
  const resumes = { job: first, first };
  const { follows = [] } = withChain(cluster.state, { ...asked, spec: { ...asked.spec, resumes } }).spec;
  const resumed = { ...asked, spec: { ...asked.spec, follows } };
  expect(locateInputs(cluster.state, resumed, cluster.now)).toEqual({});
  expect(withChain(cluster.state, resumed).spec.follows).toBeUndefined();
  cluster.state.putJob(resumed);
  run(asked.id);
  expect(run(submit(after(asked.id)))).toEqual([first, asked.id]);
});

it("a named input that is in the chain keeps its place there", () => {
  const base = ended();
  const tuned = ended(after(base));
  const both = { after: [...after(tuned).after, ...after(base).after] };
  expect(run(submit({ ...both, inputsFrom: [base] }))).toEqual([base, tuned]);
  expect(run(submit({ ...both, inputsFrom: [tuned, base] }))).toEqual([tuned, base]);
});

it("a job does not wait for the node whose loss has ended an earlier job, nor for a dead one", () => {
  const [done, failed, lost] = [ended(), ended({}, 1), submit()];
  cluster.run(lost, "n1");
  cluster.skip(1_000);
  cluster.lose("n1");
  cluster.cancel(lost);
  const findHolders = () => [done, failed].map((job) => listParts(submit(after(job, "after")))[0]?.holders);
  expect(findHolders()).toEqual([["n1"], ["n1"]]);
  const { state } = cluster.node("n1");
  if (state.kind === "lost")
    cluster.state.putNode({ ...cluster.node("n1"), state: { ...state, dead: true } });
  expect(findHolders()).toEqual([[], []]);
  expect(listParts(submit(after(done)))[0]).not.toHaveProperty("isOptional");
  if (state.kind === "lost") cluster.state.putNode({ ...cluster.node("n1"), state });
  expect(listParts(submit(after(lost, "after")))).toMatchObject([{ holders: [], isOptional: true }]);
});

it("a series of singletons outlives older namesakes that are removed, expired or lost", () => {
  const prepare = ended();
  const series = [ended({ ...SINGLETON, ...after(prepare) }), ended(SINGLETON), ended(SINGLETON)] as const;
  for (const job of [prepare, series[0]]) remove(job);
  const fourth = submit(SINGLETON);
  expect(plan(fourth).chainCut).toEqual({ job: series[0], why: "removed" });
  expect(run(fourth)).toEqual(series.slice(1));
  const changes = [{ id: resultsKey(series[2], 1, "n1"), node: nodeId("n1"), isThere: false }];
  cluster.must({ kind: "noteCopies", at: cluster.now, changes, isExpiry: true });
  cluster.lose("n1");
  const fifth = submit(SINGLETON);
  expect(plan(fifth).chainCut).toEqual({ job: series[2], why: "expired" });
  expect(listParts(fifth)).toMatchObject([{ job: fourth, holders: ["n1"] }]);
  cluster.skip(NODE_TIMEOUT_MS_DEFAULT);
  expect(listParts(fifth)).toMatchObject([{ job: fourth, holders: ["n1"] }]);
  expect(listParts(fifth)[0]).not.toHaveProperty("isOptional");
  const job = cluster.job(fifth);
  const resuming = { ...job, spec: { ...job.spec, resumes: { job: fourth, first: fourth } } };
  const saved = { ...job, steps: [{ attempt: 1, parts: [] } as unknown as CheckpointRecord] };
  for (const reader of [resuming, saved])
    expect(locateInputs(cluster.state, reader, cluster.now).inputs).toMatchObject([
      { parts: [{ job: fourth, holders: [], isOptional: true }] },
    ]);
});

it("a singleton needs only the newest files of its series", () => {
  const series = [ended(SINGLETON), ended(SINGLETON)];
  const parts = listParts(submit(SINGLETON));
  expect(parts.map(({ job, isOptional }) => [job, isOptional])).toEqual([
    [series[0], true],
    [series[1], undefined],
  ]);
});

it("a singleton needs the files of its series' last success too", () => {
  const [done] = [ended(SINGLETON), ended(SINGLETON, 1)];
  const [first] = listParts(submit(SINGLETON));
  expect([first?.job, first?.isOptional]).toEqual([done, undefined]);
});

it.each(["removed", "expired"])("refuses a singleton whose newest namesake is %s", (how) => {
  const [first, last] = [ended(SINGLETON), ended(SINGLETON)];
  const changes = [{ id: resultsKey(last, 1, "n1"), node: nodeId("n1"), isThere: false }];
  if (how === "removed") remove(last);
  else cluster.must({ kind: "noteCopies", at: cluster.now, changes, isExpiry: true });
  expect(() => submit(SINGLETON)).toThrow(new RegExp(`job ${last}.*${how}.*--order-only`));
  const fromFirst = submit({ ...SINGLETON, ...after(first) });
  expect(locate(fromFirst)).toMatchObject([{ job: first }]);
  cluster.cancel(fromFirst);
  const anew = ended({ ...SINGLETON, orderOnly: true });
  expect(run(submit(SINGLETON))).toEqual([anew]);
});

it("a series of singletons goes on through a removed namesake that left no files", () => {
  const first = ended(SINGLETON);
  const cancelled = submit(SINGLETON);
  cluster.cancel(cancelled);
  expect(remove(cancelled)).toMatchObject({ kind: "applied" });
  const next = submit(SINGLETON);
  expect(plan(next)).not.toHaveProperty("chainCut");
  expect(run(next)).toEqual([first]);
});

it("a singleton gets the files of its last 100 namesakes, and of none in another workspace", () => {
  const series = Array.from({ length: 102 }, () => ended(SINGLETON));
  const next = submit(SINGLETON);
  expect(plan(next).chainCut).toEqual({ job: series[1], why: "limit" });
  expect(run(next)).toEqual(series.slice(2));
  expect(cluster.job(submit({ ...SINGLETON, workspace: "other" })).spec.follows).toBeUndefined();
});

it("an input names the earlier ones that were not in its chain", () => {
  const first = ended();
  const [left, right] = [ended(after(first)), ended(after(first))];
  const joined = ended({ after: [...after(left).after, ...after(right).after] });
  const missed = locate(submit(after(joined))).map((input) => input.missed);
  expect(missed).toEqual([undefined, undefined, indexSet([1]), undefined]);
});

it("a job that started empty is a source, and its files cannot reach a parent folder or a subfolder", () => {
  const empty = cluster.submit({ copiedFrom: HERE.copiedFrom }, undefined, "alice");
  const submittedAt = cluster.job(empty).submittedAt;
  run(empty);
  expect(locate(submit(after(empty)))).toMatchObject([{ job: empty, hasOlderUpload: true, submittedAt }]);
  for (const copiedFrom of ["/data", `${HERE.copiedFrom}/eval`])
    expect(() => submit({ ...after(empty), copiedFrom })).toThrow("from one folder");
  const idle = submit();
  cluster.cancel(idle);
  expect(locate(submit({ ...after(idle, "after"), copiedFrom: "/data" }))).toEqual([]);
});

it("a failed job is not requeued while a later job needs its files", () => {
  const failed = ended({}, 1);
  const waiting = submit(after(ended(after(failed, "after"))));
  const change = { kind: "requeue", ...defined({ ended: endedDetails(cluster.job(failed)) }) } as const;
  const requeue = () => cluster.apply({ kind: "changeJob", ...request(), job: failed, change });
  expect(JSON.stringify(requeue())).toContain(`job ${waiting} needs this job's output`);
  cluster.cancel(waiting);
  expect(requeue()).toMatchObject({ kind: "applied" });
});

it("a sweep whose chain is broken starts no trial", () => {
  const first = ended();
  const { spec } = cluster.job(submit(after(first)));
  const sweep = { name: "s", file: "", trials: 1, atOnce: 1 };
  cluster.must({ kind: "submitSweep", ...request(), submittedBy: "alice", sweep });
  const [id = first] = cluster.state.sweeps.keys();
  const trial = { sweep: id, index: 0, parameters: {} } as NonNullable<JobSpec["trial"]>;
  cluster.must({ kind: "submitTrial", at: cluster.now, spec: { ...spec, trial, copiedFrom: "/data" } });
  expect(cluster.state.sweeps.get(id)?.stopped).toContain("from one folder");
});

it.each([false, true])(
  "a job gets the files of all components (the main one left only logs: %s)",
  (onlyLogs) => {
    const whole = cluster.submit(testComponents({ train: {}, evaluate: {} }, HERE));
    const records = [whole, sidecarId(whole, 0)] as const;
    const readers = [submit(after(whole)), submit({ ...after(whole), inputsFrom: [whole] })];
    cluster.must({ ...cluster.plan(whole, "n1"), sidecars: [cluster.plan(records[1], "n2")] });
    for (const job of records) cluster.prepare(job);
    cluster.start(whole);
    cluster.exit(whole, "n1");
    cluster.exit(records[1], "n2");
    cluster.must(
      cluster.report(whole, "n1", { kind: "stopped", exits: [], ...(onlyLogs && { noResults: true }) }),
    );
    cluster.stop(records[1]);
    expect(hasLeftFiles(cluster.job(whole))).toBe(!onlyLogs);
    const kept = Array.from(ofInputs(cluster.state), ({ id }) => id);
    expect(kept).toContain(resultsKey(records[1], 1, nodeId("n2")));
    for (const reader of readers) expect(run(reader)).toEqual(records);
  },
);

it("a job needs no node of a sidecar that left only logs", () => {
  const whole = cluster.submit(testComponents({ train: {}, evaluate: {} }, HERE));
  const [sidecar, reader] = [sidecarId(whole, 0), submit(after(whole))];
  cluster.must({ ...cluster.plan(whole, "n1"), sidecars: [cluster.plan(sidecar, "n2")] });
  for (const job of [whole, sidecar]) cluster.prepare(job);
  cluster.start(whole);
  cluster.exit(whole, "n1");
  cluster.exit(sidecar, "n2");
  cluster.stop(whole);
  cluster.must(cluster.report(sidecar, "n2", { kind: "stopped", exits: [], noResults: true }));
  expect(run(reader)).toEqual([whole]);
});
