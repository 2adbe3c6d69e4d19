import { beforeEach, describe, expect, it } from "vitest";
import { jobId } from "../../../model/ids.ts";
import { isWholeJob } from "../../../model/job/job.ts";
import type { Principal } from "../../../model/users/principal.ts";
import type { MemoryStore } from "../../state-store/testing/memory-store.ts";
import { caller, contextOf, jobRequest, NOW, propose, storeOfMesh } from "../api.fixture.ts";
import { listEventsOf } from "../events/event-calls.ts";
import { cancelJob, getJob, listJobs } from "./job-calls.ts";
import { resubmitJob } from "./resubmit-job.ts";
import { searchJobs } from "./search-jobs.ts";
import { selectJobs } from "./selection-calls.ts";
import { submitJob } from "./submit-calls.ts";
import { createSweep, getSweep, listSweeps } from "./sweep-calls.ts";

const as = (name: string, role: Principal["role"]): Principal => ({ ...caller(name), role });
const [ann, rita, olga] = [caller("ann"), as("rita", "reader"), as("olga", "operator")];
const carl = as("carl", "contributor");

/** It has the name that 0.9.0 made from its command. */
const LEAKY = {
  name: "HF_TOKEN-hf_madeup1",
  slots: 1,
  command: "HF_TOKEN=hf_madeup1 sh prepare.sh\ntoken=madeup2-long python train.py model=resnet50_v2",
  setup: "export INDEX=https://ann:madeup3@pypi.invalid; pip install .",
  jobPreparation: { commandLine: "env A=madeup4-long true" },
  onPreempt: "A=madeup5-long ./save",
  env: { HF_TOKEN_ANN: "hf_madeup6", LR: "0.000012345", MODE: "fast" },
};

let store: MemoryStore;
beforeEach(async () => {
  store = await storeOfMesh();
});

async function submit(job: object): Promise<number> {
  const request = jobRequest(crypto.randomUUID(), JSON.stringify({ name: "train", slots: 1, ...job }));
  const { jobId: id, faults } = await submitJob(contextOf(store), request, ann);
  expect(faults).toEqual([]);
  return Number(id);
}

/** Leaves only the job's summary in memory. */
async function end(id: number): Promise<void> {
  await cancelJob(contextOf(store), { jobId: id, requestId: `cancel-${id}` }, ann);
  expect(isWholeJob(store.view().job(jobId(id))!)).toBe(false);
}

function search(user: Principal, text = "") {
  const all = { text, states: [], user: "", kind: "", arrayId: 0, sort: "", offset: 0, limit: 0 };
  return searchJobs(contextOf(store), all, user);
}

function list(user: Principal, request: object = {}) {
  const all = { limit: 0, cursor: 0, states: [], arrayId: 0, sweepId: 0 };
  return listJobs(contextOf(store), { ...all, ...request }, user);
}

function select(user: Principal, word: string) {
  return selectJobs(contextOf(store), { words: [word], states: [], user: "ann", purpose: "" }, user);
}

/** How many jobs each of the two searches finds. */
async function countFound(user: Principal, text: string): Promise<number[]> {
  return [
    (await search(user, text)).jobs?.length ?? 0,
    (await list(user, { filter: { command: text } })).jobs?.length ?? 0,
  ];
}

const rerun = (user: Principal, id: number) =>
  resubmitJob(contextOf(store), { requestId: crypto.randomUUID(), jobId: id }, user);

describe.each(["queued", "ended", "an array"])("of a job that is %s", (kind) => {
  beforeEach(async () => {
    await submit({ ...LEAKY, ...(kind === "an array" && { array: "0-1" }) });
    if (kind === "ended") await end(1);
  });

  it("its user and operators see, find and rerun everything", async () => {
    for (const user of [ann, olga]) {
      const job = await getJob(contextOf(store), { jobId: 1 }, user);
      expect(job).toMatchObject({ name: LEAKY.name, invocation: { command: LEAKY.command } });
      expect(job.specJson).toContain("hf_madeup6");
      expect(await countFound(user, "madeup2")).toEqual([1, 1]);
      expect((await select(user, "HF_*")).jobs).toHaveLength(1);
    }
    expect(await rerun(olga, 1)).toMatchObject({ faults: [] });
  });

  it("others see numbers, short values and the program's arguments", async () => {
    const { specJson = "" } = await getJob(contextOf(store), { jobId: 1 }, rita);
    expect(JSON.parse(specJson).environment).toMatchObject([
      { name: "HF_TOKEN_ANN" },
      { name: "LR", value: "0.000012345" },
      { name: "MODE", value: "fast" },
    ]);
    expect(await countFound(rita, "model=resnet50_v2")).toEqual([1, 1]);
    expect((await search(rita)).jobs?.[0]?.command).toContain("python train.py model=resnet50_v2");
  });

  it("others get no long value, and a name without one", async () => {
    const tasks = kind === "an array" && [
      await list(rita, { arrayId: 1 }),
      await list(rita, { arrayId: 1, fold: true }),
    ];
    const job = await getJob(contextOf(store), { jobId: 1 }, rita);
    const replies = [job, await list(rita), await search(rita), await select(rita, "*"), tasks];
    expect(JSON.stringify(replies)).not.toContain("madeup");
    expect(job).toMatchObject({
      name: "sh",
      invocation: {
        command: "HF_TOKEN=******** sh prepare.sh\ntoken=******** python train.py model=resnet50_v2",
      },
    });
  });

  it("others cannot find a value by searching for it", async () => {
    for (const text of ["hf_made", "token=madeup2"]) expect(await countFound(rita, text)).toEqual([0, 0]);
    expect((await list(rita, { filter: { namePatterns: ["HF_TOKEN-h*"] } })).jobs).toEqual([]);
    await expect(select(rita, "HF_TOKEN-h*")).rejects.toThrow("HF_TOKEN-h*");
  });

  it("others cannot make it their own by a rerun", async () => {
    await expect(rerun(carl, 1)).rejects.toThrow(
      "job 1 has variables whose values only ann and operators see",
    );
  });
});

it.each([
  { command: "python train.py --lr=0.001 data=/mnt/imagenet-21k" },
  { command: "CUDA_VISIBLE_DEVICES=0,1 OMP_NUM_THREADS=16 python train.py" },
  { command: "export SEED=1234567890; python train.py", env: { EPS: "1.25e-08", MODE: "offline" } },
])("others rerun a job that hides nothing from them: %j", async (job) => {
  expect(await rerun(carl, await submit(job))).toEqual({ jobId: 2, faults: [] });
});

it("others see no value of any component, also after the job's end", async () => {
  const components = {
    train: { slots: 1, command: "true" },
    serve: {
      slots: 1,
      command: "cd app\nkey=madeup1-long ./serve",
      ready: { command: "A=madeup2-long ./check" },
      env: { URI: "madeup3-long" },
    },
  };
  await submit({ slots: undefined, components });
  const show = async (user: Principal) =>
    JSON.stringify(await Promise.all([1, 2].map((id) => getJob(contextOf(store), { jobId: id }, user))));
  expect(await show(ann)).toContain("madeup");
  expect(await show(rita)).not.toContain("madeup");
  await end(1);
  expect(await show(rita)).not.toContain("madeup");
});

it("others see a sweep's parameters, but no long value of its file, its trials or its name", async () => {
  const job = { slots: 1, command: LEAKY.command, env: { URI: "madeup3-long", M: "parameters['NET']" } };
  const parameters = { NET: { values: ["resnet50_v2"] } };
  const sweepFile = JSON.stringify({ name: LEAKY.name, parameters, job });
  const context = contextOf(store);
  await createSweep(context, { requestId: "sweep-request", secrets: {}, sweepFile }, ann);
  const look = async (user: Principal) =>
    JSON.stringify([
      await getSweep(context, { sweepId: 1 }, user),
      await listSweeps(context, { limit: 0, cursor: 0 }, user),
      await list(user, { sweepId: 1 }),
      await search(user),
    ]);
  expect(await look(rita)).not.toContain("madeup");
  await submit({ command: job.command, env: { PARAM_NET: "resnet50_v2" } });
  const trial = { sweep: jobId(1), index: 0, parameters: { NET: "resnet50_v2" } };
  const spec = { ...store.view().liveJob(jobId(2))!.spec, name: `${LEAKY.name}_0_net-resnet50_v2`, trial };
  await propose(store, { kind: "submitTrial", at: NOW, spec });
  expect(await look(rita)).not.toContain("madeup");
  const seen = await getJob(context, { jobId: 3 }, rita);
  expect(seen.name).toBe("sh_0_net-resnet50_v2");
  expect(JSON.parse(seen.specJson ?? "").environment).toEqual([{ name: "PARAM_NET", value: "resnet50_v2" }]);
  expect((await getSweep(context, { sweepId: 1 }, ann)).sweepFile).toBe(sweepFile);
});

it("a stored event names the job without the value", async () => {
  await submit(LEAKY);
  const text = `job 1 (${LEAKY.name}) was submitted by ann`;
  const trail = { all: () => [{ id: "1.0", at: NOW, kind: "job.submitted" as const, job: jobId(1), text }] };
  const request = { jobId: 0, node: "", pool: "", sinceMs: 0, after: "", limit: 0 };
  const { events } = await listEventsOf(trail)(contextOf(store), request, rita);
  expect(events).toMatchObject([{ text: "job 1 (sh) was submitted by ann" }]);
});
