// Rights that differ between a job's submit and a later action on it.
import { assert, expect, it } from "vitest";
import { CALLERS } from "./callers.ts";
import { Scene, sweepFile } from "./scene.ts";

const REDUCED = "an operator's token with a lower role";

function open(title: string, more = {}): Promise<Scene> {
  const caller = CALLERS.find((one) => one.title === title);
  assert(caller !== undefined);
  return Scene.open(caller, { job: {}, says: /./, ...more });
}

it("confines the further trials of an operator who has become a contributor", async () => {
  const scene = await open("an operator");
  await scene.call("CreateSweep", { sweepFile: sweepFile(scene.job) });
  await scene.commit({ kind: "setPerson", name: "olga", role: "contributor" });
  await scene.makeTrial();
  expect(await scene.readNewest()).toMatchObject({ confined: true, account: { name: "olga" } });
});

it("takes a mapped account from further trials when the mapping ends", async () => {
  const scene = await open("a contributor");
  await scene.commit({ kind: "setPerson", name: "carl", account: { kind: "node", name: "lab" } });
  await scene.call("CreateSweep", { sweepFile: sweepFile(scene.job) });
  await scene.commit({ kind: "setPerson", name: "carl", account: null });
  await scene.makeTrial();
  expect((await scene.readNewest()).account).toMatchObject({ kind: "mesh", name: "carl" });
});

it("stops the sweep of a revoked service token", async () => {
  const scene = await open("an operator's service token");
  await scene.call("CreateSweep", { sweepFile: sweepFile(scene.job) });
  await scene.commit({ kind: "revokeApiToken", name: "deploy" });
  await expect(scene.makeTrial()).rejects.toThrow("deploy has no access");
});

it.each([
  [true, "made"],
  [false, expect.stringContaining("limits.priority")],
])(
  "lets only an operator's update lift trials above the pool's priority: %s",
  async (byOperator, outcome) => {
    const scene = await open("a contributor");
    const job = await scene.storeSweep({ ...scene.job, pool: "strict" });
    await scene.commit({
      kind: "changeJob",
      job,
      byOperator,
      change: { kind: "update", update: { priority: "high" } },
    });
    expect(await scene.makeTrial().then(() => "made", String)).toEqual(outcome);
  },
);

it("gives a token with a lower role none of its operator's rights over stored work", async () => {
  const scene = await open(REDUCED);
  await expect(scene.call("CancelJob", { jobId: 2 })).rejects.toThrow("own-jobs-only");

  const jobId = await scene.storeJob(scene.job);
  await scene.commit({ kind: "changeJob", job: jobId, byOperator: true, change: { kind: "hold" } });
  await expect(scene.call("ChangeJob", { jobId, action: "release" })).rejects.toThrow("ask an operator");

  const sweep = { name: "s", file: sweepFile(scene.job), trials: 1, atOnce: 1 };
  await scene.commit({ kind: "submitSweep", submittedBy: "olga", sweep });
  await expect(scene.call("ResubmitSweep", { sweepId: jobId + 1 })).rejects.toThrow("root privileges");
});

it("holds the jobs of such a token to its role", async () => {
  const scene = await open(REDUCED);
  await scene.call("SubmitJob", { jobFile: JSON.stringify({ name: "new", ...scene.job }) });
  expect(await scene.readNewest()).toMatchObject({ confined: true, account: { name: "olga" } });
});

it("exports neither another user's job, nor with another workspace's secret", async () => {
  const scene = await open(CALLERS.find(({ rights }) => rights === "one workspace")?.title ?? "");
  await expect(scene.call("ExportJob", { jobId: 3 })).rejects.toThrow("own-jobs-only");
  const own = {
    jobId: await scene.storeJob(scene.job),
    export: { url: "s3://models", user: "lab", secret: "theirs" },
  };
  await expect(scene.call("ExportJob", own)).rejects.toThrow("only to workspace vision");
});

it("lets a token with a lower role repeat a job with secrets, but not change the copy", async () => {
  const scene = await open(REDUCED);
  await scene.call("SubmitJob", { jobFile: JSON.stringify({ ...scene.job, secrets: { KEY: "hush" } }) });
  await scene.call("ResubmitJob", { jobId: 4 });
  await expect(scene.call("RerunJob", { jobId: 5, command: "env" })).rejects.toThrow("higher role");
});
