import { beforeEach, expect, it } from "vitest";
import type { JobId } from "../../../model/ids.ts";
import { memberId } from "../../../model/job/job-array.ts";
import { locateInputs } from "../../../state/files/inputs.ts";
import { ChainBench } from "./chain.fixture.ts";
import { changeJob } from "./change-job.ts";

let mesh: ChainBench;
beforeEach(() => void (mesh = new ChainBench()));

const OUT = { checkpoint: "out" };
const resume = (job: JobId, file = {}) => mesh.submit({ ...OUT, resumeFrom: job, ...file });
const stateOf = (job: JobId) => mesh.cluster.job(job).state;

it("waits for each link of a series, however that ends, and gets the files that came before", async () => {
  const prepare = await mesh.submit();
  const first = await mesh.submit({ ...OUT, after: [prepare] });
  const second = await resume(first);
  const third = await resume(second);
  const score = await mesh.submit({ after: [third] });
  await expect(resume(first)).rejects.toThrow(`job ${second} is already continuing`);
  mesh.run(prepare);
  expect(stateOf(second)).toMatchObject({ waitsFor: [{ job: first }] });
  expect([mesh.train(first, 1), mesh.train(second)]).toEqual([undefined, String(first)]);
  mesh.cluster.place(third, "n1");
  expect(mesh.cluster.attempt(third)).toMatchObject({
    from: { name: String(second), attempt: 0 },
    inputs: [{ job: prepare }],
  });
  expect(mesh.cluster.job(third).spec.resumes?.first).toBe(first);
  expect(stateOf(score).kind).toBe("queued");
});

it("keeps the awaited job from removal, and continues from its own checkpoint after a requeue", async () => {
  const first = await mesh.submit(OUT);
  const second = await resume(first);
  mesh.train(first);
  const request = () => ({ at: mesh.cluster.now, requestId: mesh.nextRequestId(), by: "alice" });
  mesh.cluster.apply({ kind: "removeJobs", ...request(), jobs: [first] });
  expect(mesh.train(second, 1)).toBe(String(first));
  await changeJob(mesh.context, { ...request(), jobId: second, action: "requeue" }, mesh.user);
  expect(mesh.train(second)).toBe(String(second));
});

it("fails a task whose counterpart has left no checkpoint, and starts the others", async () => {
  const first = await mesh.submit({ ...OUT, array: "0-1" });
  const second = await resume(first, { array: "0-1" });
  mesh.run(memberId(first, 0), 1);
  mesh.train(memberId(first, 1));
  mesh.cluster.place(memberId(second, 0), "n1");
  expect(stateOf(memberId(second, 0))).toMatchObject({
    kind: "failed",
    reason: expect.stringContaining("no checkpoint"),
  });
  expect(mesh.train(memberId(second, 1))).toBe(String(memberId(first, 1)));
});

it("leaves job rerun --resume and JOB@N to ended jobs", async () => {
  const first = await mesh.submit(OUT);
  await expect(mesh.rerun(first, {}, { resume: true })).rejects.toThrow(`gpumesh job wait ${first}`);
  await expect(resume(first, { resumeFrom: `${first}@2` })).rejects.toThrow("no checkpoint for attempt 2");
});

it("gives each task of an array the checkpoint and the paths of its counterpart", async () => {
  const first = await mesh.submit({ ...OUT, array: "0-1" });
  const second = await resume(first, { array: "0-1%1" });
  const third = await resume(second, { array: "0-1", after: [`aftercorr:${second}`] });
  await expect(resume(first, { array: "1" })).rejects.toThrow("already continuing");
  await expect(resume(memberId(first, 1))).rejects.toThrow("already continuing");
  mesh.train(memberId(first, 1), 1);
  expect(stateOf(memberId(second, 1))).toHaveProperty("waitsFor");
  mesh.train(memberId(first, 0));
  expect(mesh.train(memberId(second, 1))).toBe(String(memberId(first, 1)));
  expect(mesh.train(memberId(third, 1))).toBe(String(memberId(second, 1)));
  expect(mesh.cluster.job(memberId(third, 1)).spec.resumes?.first).toBe(memberId(first, 1));
});

it("needs a counterpart for each task", async () => {
  const [single, array] = [await mesh.ended(OUT), await mesh.submit({ ...OUT, array: "0-1" })];
  await expect(resume(array, { array: "1-2" })).rejects.toThrow("has no task 2");
  await expect(resume(single, { array: "0-1" })).rejects.toThrow("only another array");
  await expect(resume(array)).rejects.toThrow(`${array}_INDEX`);
});

it("cancels the job if there is no checkpoint in the end, and no rerun starts it from scratch", async () => {
  const first = await mesh.submit(OUT);
  const second = await resume(first);
  mesh.run(first, 1);
  expect(stateOf(second)).toMatchObject({
    kind: "cancelled",
    reason: expect.stringContaining("no checkpoint"),
  });
  await expect(mesh.rerun(second)).rejects.toThrow("no checkpoint");
  const again = await mesh.rerun(first);
  await expect(mesh.rerun(second)).rejects.toThrow(`--after after:${again}`);
  const next = await mesh.rerun(second, { after: [`after:${again}`] });
  mesh.train(again);
  expect(mesh.train(next)).toBe(String(again));
});
it("starts repeated tasks from the same checkpoints", async () => {
  const first = await mesh.submit({ ...OUT, array: "0-1" });
  const second = await resume(first, { array: "0-1" });
  for (const index of [0, 1]) mesh.train(memberId(first, index));
  for (const index of [0, 1]) mesh.train(memberId(second, index), index);
  const repeated = await mesh.rerun(second, {}, { failed: true });
  expect(mesh.train(memberId(repeated, 1))).toBe(String(memberId(first, 1)));
  expect(mesh.train(memberId(await mesh.rerun(memberId(second, 0)), 0))).toBe(String(memberId(first, 0)));
});

it("lets repeated tasks resume the repeated counterparts that they had waited for", async () => {
  const first = await mesh.submit({ ...OUT, array: "0-1" });
  const second = await resume(first, { array: "0-1", after: [`aftercorr:${first}`] });
  for (const index of [0, 1]) mesh.train(memberId(first, index), index);
  mesh.train(memberId(second, 0));
  const again = memberId(await mesh.rerun(first, {}, { failed: true }), 1);
  const next = memberId(await mesh.rerun(second, {}, { failed: true }), 1);
  mesh.train(again);
  expect(mesh.train(next)).toBe(String(again));
});

it.each([{}, { array: "0" }])(
  "takes the saves of a series from the checkpoint alone, also with --after: %j",
  async (shape) => {
    const toJob = (id: JobId) => ("array" in shape ? memberId(id, 0) : id);
    const first = await mesh.submit({ ...OUT, ...shape });
    const second = await resume(first, { ...shape, after: [`after:${first}`] });
    const third = await resume(second, shape);
    mesh.train(toJob(first), 1);
    for (const job of [second, third].map(toJob)) {
      mesh.train(job);
      const { inputs } = locateInputs(mesh.cluster.state, mesh.cluster.job(job), 0);
      expect(inputs).toMatchObject([{ job: first, resumed: { path: "out" } }]);
    }
  },
);

it("resumes the same job again in a rerun that would get its saves", async () => {
  const first = await mesh.ended(OUT);
  const second = await mesh.ended({ ...OUT, resumeFrom: first, after: [first] });
  const third = await mesh.ended({ ...OUT, resumeFrom: second });
  const continued = await mesh.rerun(second, {}, { resume: true });
  mesh.train(continued, 1);
  expect(mesh.train(await mesh.rerun(third))).toBe(String(second));
  for (const job of [second, continued]) expect(mesh.train(await mesh.rerun(job))).toBe(String(first));
  for (const set of [{ checkpoint: "stage2" }, { orderOnly: true }])
    expect(mesh.train(await mesh.rerun(second, set))).toBeUndefined();

  const again = await mesh.rerun(first);
  mesh.train(again);
  await expect(mesh.rerun(second)).rejects.toThrow(`--after ${again}`);
  expect(mesh.train(await mesh.rerun(second, { after: [again] }))).toBe(String(again));
});

it("starts the rerun of any other resumed job from scratch", async () => {
  const second = await mesh.ended({ ...OUT, resumeFrom: await mesh.ended(OUT) });
  expect(mesh.train(await mesh.rerun(second))).toBeUndefined();
});

it.each([true, false])(
  "replaces no job that another waits to resume; with --resume: %s",
  async (isResumed) => {
    const first = await mesh.submit(OUT);
    const second = await resume(first);
    const flags = { resume: isResumed, replaces: true };
    await expect(mesh.rerun(first, {}, flags)).rejects.toThrow(
      /First run gpumesh job cancel 2\b.*gpumesh job rerun 2 --after after:NEW_NUMBER/,
    );
    mesh.cluster.cancel(second);
    mesh.train(first, 1);
    const again = await mesh.rerun(first, {}, flags);
    const next = await mesh.rerun(second, { after: [`after:${again}`] });
    mesh.train(again);
    expect(mesh.train(next)).toBe(String(again));
  },
);
