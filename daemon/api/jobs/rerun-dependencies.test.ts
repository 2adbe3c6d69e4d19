import { beforeEach, describe, expect, it } from "vitest";
import type { JobId } from "../../../model/ids.ts";
import { memberId } from "../../../model/job/job-array.ts";
import { ChainBench } from "./chain.fixture.ts";

let mesh: ChainBench;
beforeEach(() => void (mesh = new ChainBench()));

async function endedRerun(job: JobId, exitCode = 0, set = {}): Promise<JobId> {
  const again = await mesh.rerun(job, set);
  mesh.run(again, exitCode);
  return again;
}

async function endedArray(exitCodes: readonly number[], file = {}): Promise<JobId> {
  const array = await mesh.submit({ array: `0-${exitCodes.length - 1}`, ...file });
  for (const [index, code] of exitCodes.entries()) mesh.run(memberId(array, index), code);
  return array;
}

async function evaluated(file = {}, exitCode = 0) {
  const train = await mesh.ended();
  return { train, score: await mesh.ended({ after: [train], ...file }, exitCode) };
}

describe("a rerun runs", () => {
  it("from the same files, if the earlier job's reruns failed or were cancelled", async () => {
    const { train, score } = await evaluated();
    await endedRerun(train, 1);
    mesh.cluster.cancel(await mesh.rerun(train));
    expect(mesh.run(await mesh.rerun(score))).toEqual([train]);
  });

  it("with --resume", async () => {
    const { train, score } = await evaluated({ checkpoint: "scores" }, 1);
    await endedRerun(train);
    expect(mesh.run(await mesh.rerun(score, {}, { resume: true }))).toEqual([train]);
  });

  it("with --failed", async () => {
    const train = await mesh.ended();
    const scores = await endedArray([0, 1], { after: [train] });
    await endedRerun(train);
    expect(mesh.run(memberId(await mesh.rerun(scores, {}, { failed: true }), 1))).toEqual([train]);
  });

  it("if its user chose the older run at the submit", async () => {
    const train = await mesh.ended();
    await endedRerun(train);
    const score = await mesh.ended({ after: [train] });
    expect(mesh.run(await mesh.rerun(score))).toEqual([train]);
  });

  it("after the old run, the new one or both, if --after names them", async () => {
    const { train, score } = await evaluated();
    const again = await endedRerun(train);
    for (const after of [[train], [again], [train, again]])
      expect(mesh.run(await mesh.rerun(score, { after }))).toEqual(after);
  });

  it("without any files, if it is told so", async () => {
    const { train, score } = await evaluated();
    await endedRerun(train);
    expect(mesh.run(await mesh.rerun(score, { orderOnly: true }))).toEqual([]);
  });

  it("in place, where the ended rerun has left its files", async () => {
    const inPlace = { workingDirectory: "/nfs/project" };
    const train = await mesh.ended(inPlace);
    const score = await mesh.ended({ ...inPlace, after: [train] });
    await endedRerun(train);
    expect(mesh.run(await mesh.rerun(score))).toEqual([]);
  });

  it("if only a job further up its chain has been rerun", async () => {
    const { train, score } = await evaluated();
    const report = await mesh.ended({ after: [score] });
    await endedRerun(train);
    expect(mesh.run(await mesh.rerun(report))).toEqual([train, score]);
  });

  it("after the rerun of a job that had failed", async () => {
    const train = await mesh.submit();
    const score = await mesh.submit({ after: [train] });
    mesh.run(train, 1);
    const again = await endedRerun(train);
    expect(mesh.run(await mesh.rerun(score))).toEqual([again]);
  });

  it("as the next of a series of singletons", async () => {
    const singleton = { name: "series", singleton: true };
    const [first, second] = [await mesh.ended(singleton), await mesh.ended(singleton)];
    const third = await endedRerun(first);
    expect(mesh.run(await mesh.rerun(second))).toEqual([first, second, third]);
  });

  it("if another task than its counterpart has been rerun", async () => {
    const trainings = await endedArray([0, 0]);
    const scores = await endedArray([0, 0], { after: [`aftercorr:${trainings}`] });
    await mesh.rerun(memberId(trainings, 1));
    expect(mesh.run(memberId(await mesh.rerun(memberId(scores, 0)), 0))).toEqual([memberId(trainings, 0)]);
  });
});

describe("a rerun is refused", () => {
  it("once the job before it has been rerun, and the advice brings the new files alone", async () => {
    const prepare = await mesh.ended();
    const train = await mesh.ended();
    const score = await mesh.ended({ after: [prepare, train] });
    const again = await mesh.rerun(train);
    await expect(mesh.rerun(score)).rejects.toThrow(new RegExp(`--after ${again}\\b.*--after ${train}$`));
    const next = await mesh.rerun(score, { after: [again] });
    mesh.run(again);
    expect(mesh.run(next)).toEqual([prepare, again]);

    const newest = await endedRerun(train);
    await endedRerun(train, 1);
    await expect(mesh.rerun(next)).rejects.toThrow(`--after ${newest}`);
  });

  it("with advice for all its dependencies", async () => {
    const [left, right, open] = [await mesh.ended(), await mesh.ended(), await mesh.submit()];
    const score = await mesh.submit({ after: [left, `after:${right}`, open] });
    const [first, second] = [await endedRerun(left), await endedRerun(right)];
    await expect(mesh.rerun(score)).rejects.toThrow(
      `--after ${open} --after ${first} --after after:${second}`,
    );
    await expect(mesh.rerun(score, { after: [first] })).rejects.toThrow(
      `--after ${first} --after after:${second}`,
    );
  });

  it("for its inputs too", async () => {
    const train = await mesh.ended();
    const score = await mesh.ended({ inputsFrom: [train] });
    const again = await endedRerun(train);
    for (const set of [{}, { after: [again] }])
      await expect(mesh.rerun(score, set)).rejects.toThrow(`--inputs-from ${again}`);
    for (const job of [again, train])
      expect(mesh.run(await mesh.rerun(score, { inputsFrom: [job] }))).toEqual([job]);
  });

  it("in place, while that rerun has not ended", async () => {
    const inPlace = { workingDirectory: "/nfs/project" };
    const train = await mesh.ended(inPlace);
    const score = await mesh.ended({ ...inPlace, after: [train] });
    const again = await mesh.rerun(train);
    await expect(mesh.rerun(score)).rejects.toThrow(`--after ${again}`);
  });

  it("after an array whose failed tasks have run again", async () => {
    const trainings = await endedArray([0, 1]);
    const merge = await mesh.ended({ after: [`after:${trainings}`] });
    const again = await mesh.rerun(trainings, {}, { failed: true });
    mesh.run(memberId(again, 1));
    await expect(mesh.rerun(merge)).rejects.toThrow(`--after after:${again}`);
    const next = await mesh.rerun(merge, { after: [`after:${again}`] });
    expect(mesh.run(next)).toEqual([memberId(trainings, 0), memberId(again, 1)]);
  });

  it("after an array of which one task has run again, and the advice leaves out that task's old files", async () => {
    const trainings = await endedArray([0, 0]);
    const merge = await mesh.ended({ after: [trainings] });
    const again = await mesh.rerun(memberId(trainings, 1));
    mesh.run(memberId(again, 1));
    await expect(mesh.rerun(merge)).rejects.toThrow(`--after ${again}`);
    const next = await mesh.rerun(merge, { after: [again] });
    expect(mesh.run(next)).toEqual([memberId(trainings, 0), memberId(again, 1)]);
  });

  it("if another job would bring the old files beside the new ones", async () => {
    const { train, score } = await evaluated();
    const report = await mesh.ended({ after: [train, score] });
    const again = await endedRerun(train);
    await expect(mesh.rerun(report, { after: [again] })).rejects.toThrow(
      `gpumesh job rerun ${score} --after ${again}`,
    );
    const scoreAgain = await endedRerun(score, 0, { after: [again] });
    expect(mesh.run(await mesh.rerun(report, { after: [again, scoreAgain] }))).toEqual([again, scoreAgain]);
  });
});

describe("a server", () => {
  async function serve(job: JobId): Promise<JobId> {
    const { cluster } = mesh;
    cluster.run(job, "n2");
    cluster.must({ kind: "noteReadiness", at: cluster.now, job, attempt: 1 });
    return job;
  }
  const startServer = async () => serve(await mesh.submit({ name: "llm", ready: "/" }));
  const listServers = (job: JobId) =>
    mesh.cluster.job(job).spec.after?.flatMap((one) => (one.rule === "ready" ? one.job : []));

  it("stays a dependency of every kind of rerun", async () => {
    const server = await startServer();
    const after = [`ready:${server}`];
    const train = await mesh.ended();
    const score = await mesh.ended({ after: [...after, train], checkpoint: "out" }, 1);
    const scores = await endedArray([1], { after });
    const reruns = [
      await mesh.rerun(score),
      await mesh.rerun(score, {}, { resume: true }),
      memberId(await mesh.rerun(scores, {}, { failed: true }), 0),
      await mesh.rerun(score, { after: [await endedRerun(train)] }),
    ];
    const open = await mesh.submit();
    reruns.push(await mesh.rerun(await mesh.submit({ after: [...after, open] }), { after: [open] }));
    expect(reruns.map(listServers)).toEqual(reruns.map(() => [server]));
  });

  it("is replaced by another server, or removed by the user", async () => {
    const score = await mesh.ended({ after: [`ready:${await startServer()}`] });
    const other = await startServer();
    expect(listServers(await mesh.rerun(score, { after: [`ready:${other}`] }))).toEqual([other]);
    expect(listServers(await mesh.rerun(score, { after: null }))).toBeUndefined();
  });

  it("that has ended must be rerun first", async () => {
    const [server, train] = [await startServer(), await mesh.ended()];
    const score = await mesh.ended({ after: [`ready:${server}`] });
    mesh.cluster.cancel(server);
    mesh.cluster.stop(server);
    await expect(mesh.rerun(score)).rejects.toThrow(/job rerun 1,.*--set after=null$/);
    await expect(mesh.rerun(score, { after: [train] })).rejects.toThrow(
      /job rerun 1, and then this command again$/,
    );
    const again = await mesh.rerun(server);
    expect(listServers(await mesh.rerun(score))).toEqual([again]);
  });
});

describe("--after with a job that is no rerun", () => {
  const replace = (job: JobId, after: JobId) =>
    mesh.rerun(job, {}, { set: ["after=null", `after=[${after}]`] });

  it("is refused with a line for its files alone, and one for both", async () => {
    const { train, score } = await evaluated();
    const other = await mesh.ended({ after: [await mesh.ended()] });
    await expect(mesh.rerun(score, { after: [other] })).rejects.toThrow(
      /--set after=null --set 'after=\[4\]'.*--after 4 --after 1$/,
    );
    expect(mesh.run(await replace(score, other))).toEqual([3, other]);
    expect(mesh.run(await mesh.rerun(score, { after: [other, train] }))).toEqual([train, 3, other]);
  });

  it("replaces a job that has failed", async () => {
    const train = await mesh.submit();
    const score = await mesh.submit({ after: [train] });
    mesh.run(train, 1);
    const other = await mesh.ended();
    await expect(mesh.rerun(score, { after: [other] })).rejects.toThrow(`--after after:${train}`);
    expect(mesh.run(await replace(score, other))).toEqual([other]);
  });

  it("runs if that job continues the old one, or brings no files", async () => {
    const { train, score } = await evaluated();
    const tuned = await mesh.ended({ after: [train] });
    expect(mesh.run(await mesh.rerun(score, { after: [tuned] }))).toEqual([train, tuned]);
    const inPlace = await mesh.ended({ workingDirectory: "/nfs/project" });
    expect(mesh.run(await mesh.rerun(score, { after: [inPlace] }))).toEqual([train]);
    expect(mesh.run(await mesh.rerun(score, { after: null }))).toEqual([train]);
  });
});

describe("the tables of an earlier run", () => {
  async function listReplaced(after: readonly unknown[]) {
    const merge = await mesh.submit({ after });
    mesh.cluster.place(merge, "n1");
    const parts = (mesh.cluster.attempt(merge).inputs ?? []).flatMap((input) => input.parts);
    return parts.flatMap(({ job, rerunAs }) => (rerunAs ? [[job, rerunAs]] : []));
  }

  it.each([1, 0])("are replaced by those of a task's rerun, after exit code %i", async (exitCode) => {
    const array = await endedArray([0, exitCode]);
    const again = await mesh.rerun(memberId(array, 1));
    mesh.run(memberId(again, 1));
    expect(await listReplaced([`after:${array}`, again])).toEqual([[memberId(array, 1), memberId(again, 1)]]);
  });

  it("stay beside those of a whole rerun, also if they come through another job", async () => {
    const { train, score } = await evaluated();
    const again = await endedRerun(train);
    expect(await listReplaced([score, again])).toEqual([]);
  });

  it("stay beside those of a failed rerun, and if the job names two whole runs that succeeded", async () => {
    const { train, score } = await evaluated();
    expect(await listReplaced([score, `after:${await endedRerun(train, 1)}`])).toEqual([]);
    expect(await listReplaced([train, await endedRerun(train)])).toEqual([]);
  });
});
