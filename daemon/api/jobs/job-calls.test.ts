import { status } from "@grpc/grpc-js";
import { beforeEach, describe, expect, it } from "vitest";
import type { ListJobsReply } from "../../../proto/gen/gpumesh/v1/ListJobsReply.ts";
import type { ListJobsRequest__Output } from "../../../proto/gen/gpumesh/v1/ListJobsRequest.ts";
import { jobId, nodeId } from "../../../model/ids.ts";
import { TestCluster } from "../../../state/testing/cluster.fixture.ts";
import type { MemoryStore } from "../../state-store/testing/memory-store.ts";
import {
  caller,
  contextOf,
  JOB_FILE,
  jobRequest,
  NOW,
  propose,
  storeOfMesh,
  submitTrial,
} from "../api.fixture.ts";
import { cancelJob, getJob, listJobs } from "./job-calls.ts";
import { submitJob } from "./submit-calls.ts";

let store: MemoryStore;

beforeEach(async () => {
  store = await storeOfMesh();
});

async function submit(requestId: string, jobFile = JOB_FILE): Promise<number> {
  const reply = await submitJob(contextOf(store), jobRequest(requestId, jobFile), caller("alice"));
  expect(reply.faults).toEqual([]);
  return Number(reply.jobId);
}

describe("get and cancel", () => {
  for (const id of [0, -1, 2, 1e15, -1e15]) {
    it(`answer NOT_FOUND to job ${id}`, async () => {
      await submit("request-1");
      const missing = { code: status.NOT_FOUND };
      await expect(getJob(contextOf(store), { jobId: id })).rejects.toMatchObject(missing);
      await expect(
        cancelJob(contextOf(store), { jobId: id, requestId: "cancel-1" }, caller("alice")),
      ).rejects.toMatchObject(missing);
    });
  }

  it("show that the job is cancelled and by whom; a second cancel is a FAILED_PRECONDITION", async () => {
    await submit("request-1");
    const cancel = { jobId: 1, requestId: "cancel-1" };
    await cancelJob(contextOf(store), cancel, caller("bob"));
    expect(await cancelJob(contextOf(store), cancel, caller("bob"))).toEqual({
      remark: "job 1 belongs to alice",
    });
    expect(await getJob(contextOf(store), { jobId: 1 })).toMatchObject({
      state: "cancelled",
      reason: "cancelled by bob",
    });
    await expect(
      cancelJob(contextOf(store), { ...cancel, requestId: "cancel-2" }, caller("bob")),
    ).rejects.toMatchObject({
      code: status.FAILED_PRECONDITION,
    });
  });

  it("say that a job has succeeded while it replicates its last checkpoint", async () => {
    const cluster = new TestCluster();
    cluster.register("n1");
    const job = cluster.submit();
    cluster.run(job, "n1");
    cluster.exit(job, "n1");
    cluster.must(cluster.report(job, "n1", { kind: "released" }));
    store.view = () => cluster.state;
    store.propose = async (command) => cluster.apply(command);
    const context = contextOf(store, { now: () => cluster.now });
    const cancel = (now: boolean) =>
      cancelJob(context, { jobId: job, requestId: `cancel-${now}`, now }, caller("alice"));
    const tooLate = "has already succeeded, and only replicates its last checkpoint";
    await expect(cancel(false)).rejects.toThrow(`${tooLate}; to wait`);
    expect(await cancel(true)).toEqual({ tooLate });
  });

  it("end a job at once", async () => {
    await submit("request-1");
    const cancel = { jobId: 1, requestId: "cancel-1", now: true };
    await cancelJob(contextOf(store), cancel, caller("bob"));
    expect(await getJob(contextOf(store), { jobId: 1 })).toMatchObject({ state: "cancelled" });
  });
});

/** One page of the list. */
async function list(
  over: Partial<ListJobsRequest__Output> = {},
): Promise<ListJobsReply & { ids: unknown[] }> {
  const all = { states: [], limit: 0, arrayId: 0, sweepId: 0, cursor: 0 };
  const reply = await listJobs(contextOf(store), { ...all, ...over }, caller("ann"));
  return { ...reply, ids: (reply.jobs ?? []).map(({ id }) => id) };
}

describe("list", () => {
  it("steps over the numbers that recoveries have skipped", async () => {
    const ids: number[] = [];
    for (let nth = 0; nth < 50; nth++) {
      ids.unshift(await submit(`request-${nth}`));
      await propose(store, { kind: "recoverMesh", at: NOW, survivor: nodeId("n1"), leftBehind: [] });
    }
    expect(ids[0]).toBeGreaterThan(4e9);
    const first = await list({ limit: 2 });
    expect(first).toMatchObject({ ids: ids.slice(0, 2), more: 48 });
    expect(await list({ cursor: Number(first.cursor) })).toMatchObject({ ids: ids.slice(2), more: 0 });
  });

  it("leaves out the specs of jobs, arrays and tasks if asked, and nothing else", async () => {
    await submit("request-1");
    const array = await submit("request-2", "{command: ls, array: 1-3}");
    for (const arrayId of [0, array]) {
      const { jobs = [] } = await list({ arrayId });
      expect(jobs[0]?.specJson).toContain("ls");
      expect((await list({ arrayId, withoutSpec: true })).jobs).toEqual(
        jobs.map(({ specJson: _spec, secrets: _secrets, ...rest }) => rest),
      );
    }
  });

  it("stops when its caller has left", async () => {
    await submit("request-1");
    const all = { states: [], limit: 0, arrayId: 0, sweepId: 0, cursor: 0 };
    await expect(listJobs(contextOf(store), all, caller("ann"), { cancelled: true })).rejects.toMatchObject({
      code: status.CANCELLED,
    });
  });

  it("gives the newest jobs first, only in the given states, up to the given limit", async () => {
    for (const nth of [1, 2, 3, 4]) await submit(`request-${nth}`);
    await cancelJob(contextOf(store), { jobId: 2, requestId: "cancel-1" }, caller("alice"));
    const queued = ["queued"];
    expect(await list()).toMatchObject({ ids: [4, 3, 2, 1], more: 0, cursor: 0 });
    expect(await list({ states: queued })).toMatchObject({ ids: [4, 3, 1], more: 0 });
    expect(await list({ states: queued, limit: 2 })).toMatchObject({ ids: [4, 3], more: 1 });
    expect(await list({ states: queued, limit: 3 })).toMatchObject({ ids: [4, 3, 1], more: 0 });
    expect(await list({ limit: -5 })).toMatchObject({ ids: [4, 3, 2, 1] });
    expect(await list({ states: ["no such state"] })).toMatchObject({ ids: [], more: 0, cursor: 0 });
    expect(await list({ cursor: 1e15 })).toMatchObject({ ids: [4, 3, 2, 1] });
    expect(await list({ cursor: -1 })).toMatchObject({ ids: [], more: 0 });
  });

  it("gives each job once over all pages of at most 1000, while other jobs start and end", async () => {
    await Promise.all(Array.from({ length: 2_002 }, (_, nth) => submit(`request-${nth}`)));
    const first = await list({ limit: 5_000 });
    expect(first).toMatchObject({ more: 1_002 });
    await submit("request-new");
    await cancelJob(contextOf(store), { jobId: 1_500, requestId: "cancel-1" }, caller("alice"));
    const second = await list({ cursor: Number(first.cursor) });
    const third = await list({ cursor: Number(second.cursor) });
    expect([...first.ids, ...second.ids, ...third.ids]).toEqual(
      Array.from({ length: 2_002 }, (_, nth) => 2_002 - nth),
    );
    expect(third).toMatchObject({ more: 0, cursor: 0 });
  });

  it("stays below the size limit of a message, however large the jobs are", async () => {
    const command = "x".repeat(32_000);
    const large = JOB_FILE.replace("commandLine: train", `commandLine: ${command}`);
    for (let nth = 0; nth < 120; nth += 1) await submit(`request-${nth}`, large);
    const { jobs = [], more } = await list();
    expect(jobs.length).toBeGreaterThan(40);
    expect(more).toBe(120 - jobs.length);
    expect(JSON.stringify(jobs).length).toBeLessThan(4 * 1024 * 1024);
  });

  it("gives each trial of a sweep once, even if it is submitted again meanwhile", async () => {
    const sweep = { name: "s", file: "", trials: 3, atOnce: 3 };
    const asked = { at: NOW, requestId: "request-1", submittedBy: "alice" };
    await propose(store, { kind: "submitSweep", ...asked, sweep });
    for (const index of [0, 1, 2]) await submitTrial(store, 1, index);
    const first = await list({ sweepId: 1, limit: 1 });
    await cancelJob(contextOf(store), { jobId: 3, requestId: "cancel-1" }, caller("alice"));
    await propose(store, { kind: "resubmitSweep", at: NOW, requestId: "again-1", sweep: jobId(1) });
    await submitTrial(store, 1, 1);
    const second = await list({ sweepId: 1, cursor: Number(first.cursor) });
    expect([first.ids, second.ids]).toEqual([[4], [5, 2]]);
  });
});

describe("an array", () => {
  it("is one entry of the list, and its members have a list of their own", async () => {
    const first = await submit("request-1");
    const array = await submit("request-2", `${JOB_FILE}\narray: 0-9%3`);
    const context = contextOf(store);
    expect((await list()).ids).toEqual([array, first]);
    const members = Array.from({ length: 10 }, (_, index) => array + 10 - index);
    expect((await list({ arrayId: array })).ids).toEqual(members);
    await expect(list({ arrayId: first })).rejects.toThrow(`job ${first} is not a job array`);
    expect(await getJob(context, { jobId: array })).toMatchObject({
      state: "queued",
      reason: expect.stringMatching(/^10 queued; next task: needs 1 node/) as string,
      array: { indexes: "0-9", members: 10, atOnce: 3, membersByState: { queued: 10 } },
    });
    expect(await getJob(context, { jobId: array + 4 })).toMatchObject({
      state: "queued",
      member: { arrayId: array, index: 3 },
    });
  });

  it("is cancelled with all of its members", async () => {
    const array = await submit("request-1", `${JOB_FILE}\narray: 0-9`);
    const context = contextOf(store);
    await cancelJob(context, { jobId: array, requestId: "cancel-1" }, caller("alice"));
    expect(await getJob(context, { jobId: array })).toMatchObject({
      state: "cancelled",
      reason: "10 cancelled; cancelled by alice",
    });
    expect(await getJob(context, { jobId: array + 1 })).toMatchObject({
      state: "cancelled",
      reason: "cancelled by alice",
    });
  });
});
