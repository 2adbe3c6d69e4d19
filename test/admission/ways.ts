import { NOW } from "../../daemon/api/api.fixture.ts";
import type { LeaderCallName } from "../../proto/api-calls.ts";
import { listFixed } from "../../jobfile/change-rules.ts";
import type { JobId } from "../../model/ids.ts";
import { indexSet } from "../../model/index-set.ts";
import { readBatchScript } from "../../slurm/model/batch-script.ts";
import { nativeJob } from "../../slurm/model/native-job.ts";
import type { Caller } from "./callers.ts";
import type { Row } from "./rules.ts";
import { CONTENT, sweepFile, WORKSPACES, type Scene } from "./scene.ts";

/** One way to make or change a job. */
export interface Way {
  /** The call of the API, or the action of Batch AI's. */
  readonly entry: string;
  readonly suits?: (row: Row, caller: Caller) => boolean;
  /** It leaves the job's account as it is, or stores no job. */
  readonly setsNoAccount?: true;
  /** The work was accepted earlier, so it waits for nodes like a job that was submitted then. */
  readonly isAccepted?: true;
  /** Throws the refusal. */
  readonly act: (scene: Scene, row: Row) => Promise<unknown>;
}

const ONE_TASK = { array: { indexes: indexSet([0]), atOnce: null } };
const ITEMS = { content: CONTENT, count: 1, batch: 1, maxFailures: 0, prefix: "item" };

const request = ({ job, attached }: Pick<Scene, "job" | "attached">) => ({
  jobFile: JSON.stringify({ name: "new", ...job }),
  ...attached,
});

const byCall = (
  entry: LeaderCallName,
  fields: (scene: Scene, row: Row) => object | Promise<object>,
): Way => ({
  entry,
  act: async (scene, row) => scene.call(entry, await fields(scene, row)),
});

const thenTrial = (way: Way): Way => ({
  ...way,
  act: (scene, row) => way.act(scene, row).then(() => scene.makeTrial()),
});

const ended = async (scene: Scene, more = {}) => ({
  jobId: await scene.end(await scene.storeJob({ ...scene.job, ...more })),
});

const byUpdate = (store: (scene: Scene, job: object) => Promise<JobId>): Way => ({
  ...byCall("ChangeJob", async (scene, { update }) => ({
    jobId: await store(scene, { ...scene.job, ...update?.from }),
    action: "update",
    ...update?.to,
  })),
  suits: ({ update }) => update !== undefined,
  setsNoAccount: true,
});

const byExport = (store: (scene: Scene) => Promise<JobId>): Way => ({
  ...byCall("ExportJob", async (scene) => ({ jobId: await store(scene), export: scene.job["export"] })),
  suits: ({ job }) => "export" in job,
  setsNoAccount: true,
});

export const SUBMIT = byCall("SubmitJob", request);

export const WAYS: Readonly<Record<string, Way>> = {
  pipeline: byCall("SubmitJobs", (scene) => ({ jobs: [{ requestId: "together", ...request(scene) }] })),
  array: byCall("SubmitJob", (scene) => ({ ...request(scene), array: "0-1" })),
  map: byCall("SubmitJob", (scene) => ({ ...request(scene), array: "batches", items: ITEMS })),
  sbatch: {
    ...byCall("SubmitJob", (_, { sbatch }) => {
      const script = readBatchScript("job.sh", `#!/bin/sh\n#SBATCH --job-name=new ${sbatch}\ntrain\n`, {});
      return { jobFile: JSON.stringify(nativeJob(script, NOW)) };
    }),
    suits: ({ sbatch }) => sbatch !== undefined,
  },
  "Batch AI": {
    entry: "workspaces/experiments/jobs/write",
    suits: ({ batchAi }, { token }) => batchAi !== undefined && token !== undefined,
    act: putBatchAiJob,
  },
  plan: { ...byCall("PlanJob", request), suits: (_, { rights }) => rights !== "none", setsNoAccount: true },
  "dry run": {
    ...byCall("DryRun", (scene) => ({
      submitJobs: { jobs: [{ requestId: "together", ...request(scene) }] },
    })),
    setsNoAccount: true,
  },
  sweep: thenTrial(
    byCall("CreateSweep", ({ job, attached }) => ({ sweepFile: sweepFile(job), ...attached })),
  ),
  "trial outside the sample": thenTrial({
    entry: "CreateSweep",
    isAccepted: true,
    act: (scene) => scene.storeSweep(scene.job),
  }),
  "resubmitted sweep": thenTrial({
    isAccepted: true,
    ...byCall("ResubmitSweep", async (scene) => {
      const sweepId = await scene.storeSweep(scene.job);
      await scene.commit({ kind: "stopSweep", sweep: sweepId });
      return { sweepId };
    }),
  }),
  rerun: byCall("ResubmitJob", (scene) => ended(scene)),
  "rerun with a new command": byCall("RerunJob", async (scene) => ({
    ...(await ended(scene)),
    command: "other",
  })),
  "rerun --set": {
    ...byCall("RerunJob", async (scene, { job }) => ({
      ...(await ended(scene, Object.fromEntries(Object.keys(job).map((name) => [name, undefined])))),
      set: Object.entries(job).map(([name, value]) => `${name}=${JSON.stringify(value)}`),
    })),
    suits: ({ job }) => listFixed(Object.keys(job)).length === 0,
  },
  "rerun --resume": byCall("ResumeJob", (scene) => ended(scene, { checkpoint: "out" })),
  "rerun --failed of a map": byCall("ResubmitJob", async (scene) => {
    const jobId = await scene.storeJob(scene.job, ONE_TASK, { items: ITEMS });
    await scene.commit({ kind: "cancelJob", job: jobId });
    return { jobId, failed: true };
  }),
  requeue: byCall("ChangeJob", async (scene) => ({ ...(await ended(scene)), action: "requeue" })),
  export: byExport(async (scene) => (await ended(scene, { export: false })).jobId),
  "export of an array": byExport((scene) => scene.storeJob({ ...scene.job, export: false }, ONE_TASK)),
  "export of a sweep": byExport((scene) => scene.storeSweep({ ...scene.job, export: false })),
  update: byUpdate((scene, job) => scene.storeJob(job)),
  "update of an array": byUpdate((scene, job) => scene.storeJob(job, ONE_TASK)),
  "update of a sweep": thenTrial(byUpdate((scene, job) => scene.storeSweep(job))),
};

/** The other entries that contributors may use. None of them makes a job, or changes its spec. */
export const OTHER_ENTRIES = [
  "CancelJob",
  "NoteCheckpoint",
  "PlanResumeTest",
  "TestResume",
  "PutContent",
  "PutTree",
  "RemoveJobs",
  "SetDataSet",
  "SetPersonalSecret",
  "SetSecret",
  "StopSweep",
  "Tunnel",
  "workspaces/experiments/jobs/delete",
  "workspaces/experiments/jobs/terminate/action",
  "workspaces/experiments/jobs/read",
  "workspaces/experiments/jobs/listoutputfiles/action",
  "workspaces/experiments/jobs/remoteLoginInformation/action",
];

async function putBatchAiJob(scene: Scene, { batchAi }: Row): Promise<unknown> {
  const { pool = "default", workspace } = scene.job;
  const parent = `${WORKSPACES}/${String(workspace)}`;
  const cluster = { id: `${parent}/clusters/c` };
  for (const resource of [{ id: parent }, { id: `${parent}/experiments/e` }, { ...cluster, pool }])
    await scene.commit({
      kind: "putResource",
      resource: { ...resource, key: resource.id, uid: resource.id, body: "{}" },
    });
  const required = {
    cluster,
    nodeCount: 1,
    stdOutErrPathPrefix: "/logs",
    customToolkitSettings: { commandLine: "train" },
  };
  return scene.send("PUT", `${parent}/experiments/e/jobs/new`, { properties: { ...required, ...batchAi } });
}
