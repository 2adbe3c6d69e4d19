import { beforeEach, describe, expect, it } from "vitest";
import type { JobId } from "../../../model/ids.ts";
import { ChainBench, PROJECT, toNumber } from "./chain.fixture.ts";
import { changeJob } from "./change-job.ts";
import { createSweep } from "./sweep-calls.ts";

let mesh: ChainBench;
beforeEach(() => void (mesh = new ChainBench()));

const OUT = { checkpoint: "out" };
const SERIES = { ...OUT, name: "series", singleton: true };
const SCRIPT = { command: 'exec "$GPUMESH_HOME/slurm/batch" train.sh' };
const IN_PLACE = { workingDirectory: "/nfs", checkpoint: { path: "out", shared: true } };
const STORED = {
  copiedFrom: PROJECT.folder,
  code: PROJECT,
  checkpoint: { path: "out", savedBy: "everyNode", automatic: true },
} as const;

describe("a job runs", () => {
  it.each([
    ["with a directory of its own", OUT, { checkpoint: "stage2" }],
    ["without a checkpoint", OUT, {}],
    ["with --checkpoint . after a preparation", {}, { checkpoint: "." }],
    ["with --checkpoint . after a training", OUT, { checkpoint: "." }],
    ["with --checkpoint . after a batch script", { ...SCRIPT, checkpoint: "." }, { checkpoint: "." }],
    ["as a singleton", SERIES, SERIES],
    ["as a singleton after a plain job", OUT, SERIES],
    ["as a batch script", { ...SCRIPT, checkpoint: "." }, { ...SCRIPT, checkpoint: "." }],
    ["as a batch script with --checkpoint", OUT, { ...SCRIPT, ...OUT }],
    ["with --order-only", OUT, { ...OUT, orderOnly: true }],
    ["in place", IN_PLACE, IN_PLACE],
    [
      "with a directory for each job",
      { checkpoint: "out/$GPUMESH_JOB_ID" },
      { checkpoint: "out/$GPUMESH_JOB_ID" },
    ],
  ])("%s", async (_, first, second) => {
    const job = await mesh.ended({ ...second, after: [await mesh.ended(first)] });
    expect(mesh.cluster.job(job).state.kind).toBe("succeeded");
  });

  it("after the start of a job, after one of another folder, and after one that never ran", async () => {
    const [started, cancelled] = [await mesh.ended(OUT), await mesh.submit(OUT)];
    mesh.cluster.cancel(cancelled);
    const foreign = mesh.cluster.submit({ ...STORED, copiedFrom: "/other" });
    mesh.train(foreign);
    const after = [`afterstart:${started}`, `after:${cancelled}`, foreign];
    expect(mesh.run(await mesh.submit({ ...OUT, after }))).toEqual([]);
  });

  it.each([true, false])("as the third link of a resumed series; with --after too: %s", async (waits) => {
    const next = (job: JobId) => ({ ...OUT, resumeFrom: job, ...(waits && { after: [job] }) });
    const second = await mesh.ended(next(await mesh.ended(OUT)));
    expect(mesh.train(await mesh.submit(next(second)))).toBe(String(second));
  });

  it("as the rerun of a stored second stage", async () => {
    const first = await mesh.ended(OUT);
    const second = mesh.cluster.submit({ ...STORED, after: [{ rule: "afterok", job: first }] });
    mesh.train(second, 1);
    expect(mesh.run(await mesh.rerun(second))).toEqual([first]);
    expect(mesh.train(await mesh.rerun(second, {}, { resume: true }))).toBe(String(second));
  });

  it("in a mesh whose upgrade is not finished", async () => {
    const { state } = mesh.cluster;
    state.setMesh({ ...state.mesh!, format: 10 });
    const first = await mesh.submit(OUT);
    await expect(mesh.submit({ ...OUT, resumeFrom: first })).rejects.toThrow("is still queued");
    expect(await mesh.submit({ ...OUT, after: [first] })).toBe(first + 1);
  });
});

describe("the checkpoint directory of an earlier job is refused", () => {
  it("whether or not that job has ended, and through other jobs", async () => {
    const first = await mesh.submit(OUT);
    const score = await mesh.submit({ after: [first] });
    const advice = new RegExp(`--checkpoint stage2.*--resume-from ${first}`);
    await expect(mesh.submit({ checkpoint: "./out/", after: [first] })).rejects.toThrow(advice);
    mesh.train(first);
    await expect(mesh.submit({ ...OUT, after: [score] })).rejects.toThrow(advice);
    await expect(mesh.submit({ ...OUT, inputsFrom: [score] })).rejects.toThrow(advice);
    const resumed = await mesh.submit({ ...OUT, after: [score], resumeFrom: first });
    mesh.run(score);
    expect(mesh.train(resumed)).toBe(String(first));
  });

  it("and the advice names the newest job of a series", async () => {
    const second = await mesh.ended({ ...OUT, resumeFrom: await mesh.ended(OUT) });
    await expect(mesh.submit({ ...OUT, after: [second] })).rejects.toThrow(`--resume-from ${second}`);
  });

  it("for a job that resumes a third one", async () => {
    const [first, other] = [await mesh.ended(OUT), await mesh.ended(OUT)];
    await expect(mesh.submit({ ...OUT, after: [first], resumeFrom: other })).rejects.toThrow(/stage2$/);
  });

  it("within one submit", async () => {
    const [sft, score] = [
      { ...OUT, name: "sft" },
      { name: "score", after: ["sft"] },
    ];
    await expect(mesh.submit(sft, score, { ...OUT, after: ["score"] })).rejects.toThrow("job sft");
    const first = await mesh.ended(OUT);
    await expect(mesh.submit({ ...score, after: [first] }, { ...OUT, after: ["score"] })).rejects.toThrow(
      `job ${first}`,
    );
  });

  it("for an array, which can resume only an array", async () => {
    const [single, array] = [await mesh.ended(OUT), await mesh.submit({ ...OUT, array: "0-1" })];
    await expect(mesh.submit({ ...OUT, array: "0-1", after: [single] })).rejects.toThrow(/stage2$/);
    await expect(mesh.submit({ ...OUT, after: [array] })).rejects.toThrow(/stage2$/);
    await expect(mesh.submit({ ...OUT, array: "0-1", after: [`aftercorr:${array}`] })).rejects.toThrow(
      `--resume-from ${array}`,
    );
  });

  it("for a sweep", async () => {
    const job = { ...OUT, command: "train", gpus: 1, after: [await mesh.ended(OUT)] };
    const sweepFile = JSON.stringify({ name: "rates", parameters: { rate: { values: [1, 2] } }, job });
    const request = { requestId: mesh.nextRequestId(), sweepFile, code: PROJECT, secrets: {} };
    await expect(createSweep(mesh.context, request as never, mesh.user).then(toNumber)).rejects.toThrow(
      /^job\.checkpoint.*stage2$/,
    );
  });

  it("in an update and in a rerun", async () => {
    const [first, second] = [await mesh.ended(OUT), await mesh.submit(OUT)];
    const update = { requestId: mesh.nextRequestId(), jobId: second, action: "update", after: String(first) };
    await expect(changeJob(mesh.context, update as never, mesh.user)).rejects.toThrow("--checkpoint stage2");
    await expect(mesh.rerun(second, { after: [first] })).rejects.toThrow("--checkpoint stage2");
  });
});
