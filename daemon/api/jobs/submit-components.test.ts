import { assert, expect, it } from "vitest";
import { parseSweepFile } from "../../../jobfile/sweep/sweep-file.ts";
import { jobId } from "../../../model/ids.ts";
import { describeCommand } from "../../../model/job/describe-command.ts";
import { Admission } from "../../../scheduler/admission/admission.ts";
import type { State } from "../../../state/state.ts";
import { secretsOfJob } from "../../orders/open-secrets.ts";
import { caller, contextOf, jobRequest, NOW, propose, storeOfMesh } from "../api.fixture.ts";
import { exportJob } from "./export-job.ts";
import { getJob } from "./job-calls.ts";
import { loadMaskedValues, mayHoldSecrets } from "./job-reader.ts";
import { applyChange, rerunJob } from "./resubmit-job.ts";
import { noteSameSetups } from "./same-setups.ts";
import { submitJob, submitJobs } from "./submit-calls.ts";
import { createSweep } from "./sweep-calls.ts";

const ann = caller("ann");
const gen = { command: "serve", ready: "port" };
const train = { command: "train" };
const WITH_SECRETS = {
  env: { HF_TOKEN: "of-all" },
  components: {
    gen: { ...gen, env: { API_KEY: "of-gen" }, secrets: ["GIVEN"] },
    train: { ...train, env: { API_KEY: "of-train" } },
  },
};
const OF_TRAIN = { HF_TOKEN: "of-all", API_KEY: "of-train" };
const OF_GEN = { HF_TOKEN: "of-all", API_KEY: "of-gen", GIVEN: "of-shell" };
const secrets = { GIVEN: "of-shell" };

/** The first job is 1, and its sidecar 2. */
async function openMesh() {
  const store = await storeOfMesh();
  const [context, state] = [contextOf(store), store.view() as State];
  let requests = 0;
  const request = (job: object) => ({
    ...jobRequest(`request-${++requests}`, JSON.stringify({ slots: 1, ...job })),
    secrets,
  });
  const submit = (job: object, more = {}) => submitJob(context, { ...request(job), ...more }, ann);
  const rerun = (id: number, more = {}, user = ann) => {
    const plain = { failed: false, resume: false, resumeArgs: "", set: [], env: [] };
    return rerunJob(context, { ...plain, requestId: `request-${++requests}`, jobId: id, ...more }, user);
  };
  const find = (id: number) => state.liveJob(jobId(id)) ?? assert.fail(`there is no job ${id}`);
  const opened = (id: number) => secretsOfJob(state, find(id))?.values;
  return { store, context, state, request, submit, rerun, find, opened };
}

it("gives each component its own secrets and those of the top level, also in a rerun, and shows none", async () => {
  const { context, submit, rerun, find, opened } = await openMesh();
  expect(await submit(WITH_SECRETS)).toMatchObject({ jobId: 1, faults: [] });
  expect(await rerun(1)).toMatchObject({ jobId: 3, faults: [] });
  expect([1, 2, 3, 4].map(opened)).toEqual([OF_TRAIN, OF_GEN, OF_TRAIN, OF_GEN]);
  expect(JSON.stringify([1, 2, 3, 4].map(find))).not.toMatch(/of-(?:all|gen|train|shell)/);
  expect(JSON.stringify(await getJob(context, { jobId: 1 }))).not.toMatch(/sealed\\":\\"[^\\]/);
});

it("masks the secrets of all components in the output of each", async () => {
  const { store, state, submit, find } = await openMesh();
  await submit(WITH_SECRETS);
  for (const job of [find(1), find(2)]) state.putJob({ ...job, history: [{ placedAt: NOW } as never] });
  for (const id of [1, 2]) {
    const { credentials, others } = await loadMaskedValues(store, id);
    expect(new Set([...credentials, ...others])).toEqual(
      new Set(["of-all", "of-gen", "of-train", "of-shell"]),
    );
  }
});

it("masks an assignment in the logs of all components, and does not take it for a secret", async () => {
  const { store, submit, find } = await openMesh();
  await submit({ components: { gen: { ...gen, command: "DATA=/mnt/imagenet serve" }, train } });
  expect(await loadMaskedValues(store, 1)).toEqual({
    credentials: [],
    others: ["DATA=/mnt/imagenet", "DATA='/mnt/imagenet'"],
  });
  expect(await mayHoldSecrets(store, 1, find(1).spec)).toBe(false);
});

it("lets no colleague export the unmasked log of a job with such an assignment", async () => {
  const { context, submit } = await openMesh();
  await submit({ command: "HF_TOKEN=made-up-1 train" });
  const request = { requestId: "request-export", jobId: 1, export: { to: "s3://bucket" } } as never;
  const bob = { ...caller("bob"), role: "contributor" } as never;
  await expect(exportJob(context, request, bob)).rejects.toThrow("may hold masked values of ann");
});

it("lets no other user rerun a job whose sidecar has its submitter's secret", async () => {
  const { submit, rerun } = await openMesh();
  await submit({ components: { gen: { ...gen, secrets: ["GIVEN"] }, train } });
  await expect(rerun(1, {}, caller("bob"))).rejects.toThrow("has secrets of ann");
});

it("reruns the whole with changes of single components, of the whole and of variables", async () => {
  const { submit, rerun, find, opened } = await openMesh();
  await submit(WITH_SECRETS);
  const set = [
    "components.gen.slots=2",
    "components.gen.env.API_KEY=new",
    "components.train.command=other",
    "time=1h",
  ];
  const env = [{ name: "RATE", value: "$PORT", literal: false, hidden: false }];
  expect(await rerun(1, { set, env })).toMatchObject({ jobId: 3, faults: [] });
  const common = { maxRunSeconds: 3_600, environment: [{ name: "RATE" }] };
  expect(find(3).spec).toMatchObject({ ...common, shape: { slots: 1 }, toolkit: { commandLine: "other" } });
  expect(find(4).spec).toMatchObject({ ...common, shape: { slots: 2 }, toolkit: { commandLine: "serve" } });
  expect([3, 4].map(opened)).toEqual([OF_TRAIN, { ...OF_GEN, API_KEY: "new" }]);
});

it.each([
  [{ set: ["gpus=2"] }, "gpus", "--set components.NAME.gpus="],
  [{ command: "other" }, "command", "--set components.NAME.command="],
  [{ set: ["components.gen=null"] }, "components", "--set components.NAME.PROPERTY="],
  [{ set: ["components.other.gpus=1"] }, "components.other", "train, gen"],
  [{ set: ["components.gen.time=1h"] }, "components.gen.time", "top level"],
  [{ set: ["components.gen.gpus=-1"] }, "components.gen.gpus", "whole number"],
  [{ set: ["components.gen.nodes=1:2"] }, "components.gen.nodes", "one fixed size"],
  [{ set: ["components.gen.spot=prefer"] }, "components.gen.spot", "only or never"],
  [{ set: ["components.train.ready=port"] }, "components.train.ready", "new job"],
  [{ set: ["components.gen.env.A=$UNSET"] }, "components.gen.env.A", "is set"],
])("refuses a rerun with %j", async (change, path, allowed) => {
  const { submit, rerun } = await openMesh();
  await submit({ components: { gen, train } });
  expect((await rerun(1, change)).faults).toMatchObject([
    { path, allowed: expect.stringContaining(allowed) },
  ]);
});

const RESUMES = { job: jobId(1), first: jobId(1) };

it.each([
  [{}, undefined, true],
  [{ set: ["time=1h", "components.train.command=other"] }, undefined, true],
  [{}, { ...RESUMES, hasSameSetups: true } as const, true],
  [{}, RESUMES, undefined],
  [{ set: ["shared=false"] }, undefined, undefined],
  [{ set: ["inputsFrom=[7]"] }, undefined, undefined],
  [{ set: ["components.gen.setup=fetch", "components.train.setup=fetch"] }, undefined, undefined],
  [{ env: [{ name: "MODEL", value: "b" }] }, undefined, undefined],
])(
  "a rerun with %j of a job that resumes %j has the setups of the first: %s",
  async (change, before, isSame) => {
    const { submit, find } = await openMesh();
    await submit({ ...WITH_SECRETS, setup: "make", checkpoint: "out" });
    const { spec } = find(1);
    const unchanged = { ...spec, resumes: RESUMES };
    const changed = await applyChange(unchanged, { set: [], env: [], ...change });
    assert(changed.kind === "job");
    expect(noteSameSetups(changed.spec, unchanged, before).resumes?.hasSameSetups).toBe(isSame);
  },
);

it("neither reruns nor resumes a sidecar, and names its job", async () => {
  const { submit, rerun } = await openMesh();
  await submit({ checkpoint: "out", components: { gen, train } });
  await expect(rerun(2)).rejects.toThrow("give the job's number, 1");
  await expect(submit({ ...train, checkpoint: "out", resumeFrom: 2 })).rejects.toThrow(
    "give the job's number, 1",
  );
});

it("gives the submitter's Python environment only to components without an image or a setup", async () => {
  const { submit, find } = await openMesh();
  const pythonEnvironment = { kind: "venv", prefix: "/env" };
  await submit({ components: { gen, train: { ...train, setup: "make" } } }, { pythonEnvironment });
  expect([1, 2].map((id) => find(id).spec.pythonEnvironment)).toEqual([undefined, pythonEnvironment]);
});

it("lets the components of a job with an upload work in one folder, unless it declines", async () => {
  const { state, submit } = await openMesh();
  const admit = (job: object) => {
    const { spec } = state.liveJob(jobId(1)) ?? assert.fail();
    const { shared: _, sharedWorkingDirectory: __, ...undecided } = spec;
    const code = { id: "1".repeat(64), bytes: 1, nodes: ["one"] };
    const trial = { ...undecided, code, ...job };
    const verdict = new Admission(state, ann, NOW).submit(trial, []);
    return verdict.kind === "admitted" ? verdict.value.shared : verdict;
  };
  const node = state.nodes.values().next().value ?? assert.fail();
  state.putNode({ ...node, facts: { ...(node.facts ?? assert.fail()), machine: { id: "m" } as never } });
  await submit({ components: { gen, train } });
  expect([admit({}), admit({ shared: false })]).toEqual([true, false]);
});

it.each([
  [{ components: { gen, train } }, { array: "0-1" }, "array"],
  [
    { env: { PORT: "80" }, components: { gen: { ...gen, env: { PORT: null } }, train } },
    {},
    "components.train.env",
  ],
  [
    { components: { gen, train: { ...train, env: { A: "$GPUMESH_ADDRESS_typo" } } } },
    {},
    "components.train.env.A",
  ],
  [
    { components: { gen: { ...gen, env: { A: "a" } }, train: { ...train, env: { B: "$A" } } } },
    {},
    "components.train.env.B",
  ],
])("refuses %j with %j", async (job, more, path) => {
  expect((await (await openMesh()).submit(job, more)).faults).toMatchObject([{ path }]);
});

it("refuses a checkpoint that would lack the saves of a component with a folder of its own", async () => {
  const { submit } = await openMesh();
  const job = { checkpoint: "out", shared: false, components: { train, evaluate: train } };
  expect((await submit(job)).faults).toMatchObject([
    { path: "checkpoint", allowed: expect.stringContaining("shared: true") },
  ]);
  expect((await submit({ ...job, components: { gen, train } })).faults).toEqual([]);
  expect((await submit({ ...job, shared: undefined })).faults).toEqual([]);
});

it("takes a job with components in a pipeline, unless one has the name of an awaited server", async () => {
  const { context, request, find } = await openMesh();
  const pipeline = async (name: string) => {
    const jobs = [
      { name, ...gen },
      { name: "both", after: [`ready:${name}`], components: { gen, train } },
      { name: "last", after: ["both"], ...train },
    ];
    return (await submitJobs(context, { jobs: jobs.map(request) }, ann)).jobs ?? [];
  };
  expect((await pipeline("gen"))[1]?.faults).toMatchObject([{ path: "components.gen" }]);
  expect((await pipeline("llm")).map((one) => one.jobId)).toEqual([1, 2, 4]);
  expect(find(4).spec.after).toEqual([{ rule: "afterok", job: 2 }]);
});

it("gives each component of a trial the parameters, and its own secrets", async () => {
  const { store, context, state, find, opened } = await openMesh();
  const components = {
    ...WITH_SECRETS.components,
    gen: { ...WITH_SECRETS.components.gen, command: "serve -t parameters['T']", slots: "parameters['T']" },
  };
  const job = { ...WITH_SECRETS, slots: 1, components };
  const sweepFile = JSON.stringify({ name: "s", parameters: { T: { values: [2] } }, job });
  expect(await createSweep(context, { requestId: "request-1", secrets, sweepFile }, ann)).toMatchObject({
    faults: [],
  });
  const sweep = state.sweeps.get(jobId(1)) ?? assert.fail();
  expect(JSON.stringify(sweep)).not.toMatch(/of-(?:all|gen|train|shell)/);
  const file = parseSweepFile(sweep.file);
  const trial = file.kind === "sweep" ? new Admission(state, ann, NOW).trial(sweep, file, 0) : file;
  assert(trial.kind === "admitted", JSON.stringify(trial));
  await propose(store, { kind: "submitTrial", at: NOW, spec: trial.value });
  expect([2, 3].map(opened)).toEqual([OF_TRAIN, OF_GEN]);
  expect(describeCommand(find(3).spec.toolkit)).toBe("serve -t 2");
  expect(find(3).spec.shape).toMatchObject({ slots: 2 });
  for (const id of [2, 3]) expect(find(id).spec.environment).toEqual([{ name: "PARAM_T", value: "2" }]);
});
