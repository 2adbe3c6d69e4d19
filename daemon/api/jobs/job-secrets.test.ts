import { expect, it } from "vitest";
import { parseSweepFile } from "../../../jobfile/sweep/sweep-file.ts";
import { jobId } from "../../../model/ids.ts";
import { listMaskedValues } from "../../../model/secrets/masked-values.ts";
import { Admission } from "../../../scheduler/admission/admission.ts";
import type { State } from "../../../state/state.ts";
import { secretsOfJob } from "../../orders/open-secrets.ts";
import { caller, contextOf, JOB_FILE, jobRequest, NOW, storeOfMesh } from "../api.fixture.ts";
import { changeJob } from "./change-job.ts";
import { getJob } from "./job-calls.ts";
import { rerunJob, resubmitJob } from "./resubmit-job.ts";
import { submitJob } from "./submit-calls.ts";
import { createSweep, getSweep } from "./sweep-calls.ts";

const ann = caller("ann");

async function meshWith(properties: string, array = "") {
  const store = await storeOfMesh();
  const context = contextOf(store);
  const state = store.view() as State;
  const submit = (requestId: string, text: string) =>
    submitJob(context, { ...jobRequest(requestId, JOB_FILE + text), array }, ann);
  expect(await submit("request-1", properties)).toMatchObject({ faults: [] });
  const find = (id: number) => {
    const job = state.array(jobId(id)) ?? state.liveJob(jobId(id));
    if (job === undefined) throw new Error(`there is no job ${id}`);
    return job;
  };
  return { context, state, submit, find, opened: (id: number) => secretsOfJob(state, find(id))?.values };
}

it.each(["", "0-1"])("seals the variables that look like credentials (array: %j)", async (array) => {
  const env = 'env: {HF_TOKEN: hunter2, API_KEY: $HF_TOKEN, MAX_TOKENS: "9", DB_PASSWORD: ""}';
  const { find, opened } = await meshWith(env, array);
  expect(opened(1)).toEqual({ HF_TOKEN: "hunter2", API_KEY: "$HF_TOKEN" });
  expect(find(1).spec.secrets?.map(({ expand }) => expand)).toEqual([undefined, true]);
  expect(find(1).spec.environment.map(({ name }) => name)).toEqual(["MAX_TOKENS", "DB_PASSWORD"]);
});

it("takes the variables of a client, and no other of gpumesh's", async () => {
  const { submit, opened } = await meshWith("env: {GPUMESH_URL: u, GPUMESH_TOKEN: t, GPUMESH_CA_FILE: c}");
  expect(opened(1)).toEqual({ GPUMESH_TOKEN: "t" });
  expect((await submit("request-2", "env: {GPUMESH_URLS: u}")).faults).toHaveLength(1);
});

const variable = (name: string, hidden = false) => ({ name, value: "new", literal: false, hidden });
const CHANGES = [
  [variable("MINE"), { MINE: "new" }],
  [variable("OTHER", true), { MINE: "old", OTHER: "new" }],
  [variable("MASKED_DB", true), { MINE: "old", MASKED_DB: "new" }],
  [variable("HF_TOKEN"), { MINE: "old", HF_TOKEN: "new" }],
] as const;
const WITH_SECRET = "secrets: {MINE: old}\nenv: {OTHER: plain}";

it.each(CHANGES)("a rerun hides %j", async (one, values) => {
  const { context, find, opened } = await meshWith(WITH_SECRET);
  const request = { jobId: 1, failed: false, resume: false, resumeArgs: "" };
  await rerunJob(context, { ...request, requestId: "request-2", set: [], env: [one] }, ann);
  expect(opened(2)).toEqual(values);
  await rerunJob(
    context,
    { ...request, jobId: 2, requestId: "request-3", set: [`env.${one.name}=new`], env: [] },
    ann,
  );
  expect(opened(3)).toEqual(values);
  expect(JSON.stringify([find(2), find(3)])).not.toContain('"new"');
});

it.each(CHANGES)("an update of a job or an array hides %j", async (one, values) => {
  for (const array of ["", "0-1"]) {
    const { context, find, opened } = await meshWith(WITH_SECRET, array);
    const variables = { set: [one], unset: [] };
    await changeJob(context, { requestId: "request-2", jobId: 1, action: "update", variables }, ann);
    expect(opened(1)).toEqual(values);
    expect(find(1).spec.environment.map(({ name }) => name)).not.toContain(one.name);
  }
});

it("a batch script's variable is masked if a rerun or an update gives it", async () => {
  const { context, find, opened } = await meshWith("secrets: {SBATCH_SCRIPT_0: text, PROJECT: inherited}");
  const listOthers = (id: number) =>
    listMaskedValues(find(id).spec, ({ name }) => [opened(id)?.[name] ?? ""]).others;
  const given = variable("CRED", true);
  const request = { failed: false, resume: false, resumeArgs: "", set: [] };
  await rerunJob(context, { ...request, requestId: "request-2", jobId: 1, env: [given] }, ann);
  expect(listOthers(2)).toEqual(["new"]);
  const variables = { set: [{ ...given, value: "newer" }], unset: [] };
  await changeJob(context, { requestId: "request-3", jobId: 2, action: "update", variables }, ann);
  expect(listOthers(2)).toEqual(["newer"]);
});

it("a stored job's plain credential is not shown, and goes into no other user's rerun", async () => {
  const { context, state, opened } = await meshWith("");
  const job = state.liveJob(jobId(1));
  const environment = [{ name: "HF_TOKEN", value: "hunter2" }];
  if (job) state.putJob({ ...job, spec: { ...job.spec, environment } });
  const shown = await getJob(context, { jobId: 1 });
  expect(shown.secrets).toEqual(["HF_TOKEN"]);
  expect(JSON.stringify(shown)).not.toContain("hunter2");
  const again = { requestId: "request-2", jobId: 1 };
  await expect(resubmitJob(context, again, caller("bob"))).rejects.toThrow("has secrets of ann");
  await resubmitJob(context, again, ann);
  expect(opened(2)).toEqual({ HF_TOKEN: "hunter2" });
});

it("lets only a job with a checkpoint keep its copy", async () => {
  const { submit, find } = await meshWith("checkpoint: out");
  await submit("request-2", "");
  expect([1, 2].map((id) => find(id).spec.keepsCopy)).toEqual([true, undefined]);
});

it.each([
  "env: {API_KEY: hunter2, RATE: 1}",
  "env: [API_KEY=hunter2, RATE=1], secrets: []",
  "environmentVariables: [{name: API_KEY, value: hunter2}, {name: RATE, value: 1}], secrets: {}",
])("seals the credential of a sweep with %s, and shows none of a stored file", async (variables) => {
  const { context, state } = await meshWith("");
  const sweepFile = `{name: s, parameters: {X: {values: [1]}}, job: {command: ls, gpus: 0, ${variables}}}`;
  expect(await createSweep(context, { requestId: "request-2", secrets: {}, sweepFile }, ann)).toMatchObject({
    jobId: 2,
  });
  const sweep = state.sweeps.get(jobId(2));
  const file = parseSweepFile(sweep?.file ?? "");
  if (sweep === undefined || file.kind === "faults") throw new Error("the sweep was not stored");
  expect(JSON.stringify(sweep)).not.toContain("hunter2");
  const trial = new Admission(state, ann, NOW).trial(sweep, file, 0);
  if (trial.kind !== "admitted") throw new Error(JSON.stringify(trial));
  expect(trial.value.environment).toContainEqual({ name: "RATE", value: "1" });
  expect(secretsOfJob(state, { ...sweep, spec: trial.value })?.values).toEqual({ API_KEY: "hunter2" });

  state.putSweep({ ...sweep, file: sweepFile });
  const shown = await getSweep(context, { sweepId: 2 }, caller("ann"));
  expect(shown.sweepFile).toContain("API_KEY");
  expect(shown.sweepFile).not.toContain("hunter2");
});
