import { expect, it } from "vitest";
import { jobId } from "../../../model/ids.ts";
import type { State } from "../../../state/state.ts";
import { TestCluster } from "../../../state/testing/cluster.fixture.ts";
import {
  caller,
  contextOf,
  JOB_FILE,
  jobRequest,
  machine,
  NOW,
  propose,
  storeOfMesh,
} from "../api.fixture.ts";
import { changeJob } from "./change-job.ts";
import { submitJob } from "./submit-calls.ts";

async function queuedJob() {
  const store = await storeOfMesh();
  const context = contextOf(store);
  await submitJob(context, jobRequest("request-1", `${JOB_FILE}time: 1h\n`), caller("ann"));
  return {
    update: (values: object) =>
      changeJob(context, { requestId: "request-2", jobId: 1, action: "update", ...values }, caller("ann")),
    spec: () => store.view().job(jobId(1))?.spec,
  };
}

it("extends a limit once for a repeated request", async () => {
  const { update, spec } = await queuedJob();
  for (let call = 0; call < 2; call++) await update({ time: "+30m", priority: "-5", begin: "now+1hour" });
  expect(spec()).toMatchObject({ maxRunSeconds: 5_400, priority: -5, begin: NOW + 3_600_000 });
});

it("takes a priority as a phone types it", async () => {
  const { update, spec } = await queuedJob();
  await update({ priority: "Low" });
  expect(spec()?.priority).toBe("low");
});

it.each([
  [{}, "nothing to update"],
  [{ priority: "1001" }, "from -1000 to 1000"],
  [{ time: "90" }, "give a number with a unit"],
  [{ time: "0s" }, "more than 0 s"],
  [{ name: "my job" }, 'name "my job": give 1 to 64'],
  [{ begin: "2030-01-01 10:00" }, "a time with a time zone"],
  [{ pool: "nowhere", priority: "high" }, "was not updated: pool"],
  [{ action: "hold", time: "1h" }, "action must be update"],
  [{ jobId: 9, time: "1h" }, "there is no job 9"],
])("refuses %j with the cause, and changes nothing", async (values, cause) => {
  const { update, spec } = await queuedJob();
  const before = spec();
  await expect(update(values)).rejects.toThrow(cause);
  expect(spec()).toBe(before);
});

it("lets only a job's submitter change its variables, and only to valid ones", async () => {
  const store = await storeOfMesh();
  await propose(store, { kind: "registerNode", at: NOW, facts: machine("one") });
  const context = contextOf(store);
  await submitJob(context, jobRequest("request-1", JOB_FILE), caller("ann"));
  const set = (name: string, by: string) => {
    const variables = { set: [{ name, value: "1", literal: false }], unset: [] };
    return changeJob(context, { requestId: "request-2", jobId: 1, action: "update", variables }, caller(by));
  };
  await expect(set("BASH_ENV", "bob")).rejects.toThrow("only ann may change its variables");
  await expect(set("a b", "ann")).rejects.toThrow("was not updated");
  await set("RATE", "ann");
  expect(store.view().liveJob(jobId(1))?.spec.environment).toContainEqual({ name: "RATE", value: "1" });
});

async function jobWithSecret(array = "") {
  const store = await storeOfMesh();
  await propose(store, { kind: "registerNode", at: NOW, facts: machine("one") });
  const context = contextOf(store);
  const request = jobRequest("request-1", `${JOB_FILE}secrets: {MINE: {secret: mine}}\n`);
  await submitJob(context, { ...request, array, secrets: { mine: "hunter2" } }, caller("ann"));
  const update = (values: object) =>
    changeJob(context, { requestId: "request-2", jobId: 1, action: "update", ...values }, caller("ann"));
  return { state: store.view() as State, update };
}

it("turns a secret into a variable if the update removes the secret too", async () => {
  const { state, update } = await jobWithSecret();
  const set = [{ name: "MINE", value: "new" }];
  await update({ variables: { set, unset: ["MINE"] } });
  expect(state.liveJob(jobId(1))?.spec).toMatchObject({ environment: set, secrets: [] });
});

it.each([
  [{ variables: { set: [], unset: ["NOSUCH"] } }, "was not updated: it has no variable or secret NOSUCH"],
  [{ after: "999" }, "was not updated: there is no job 999"],
])("says what %j names in vain", async (values, cause) => {
  await expect((await jobWithSecret()).update(values)).rejects.toThrow(cause);
});

it("says that an array's started tasks keep their variables", async () => {
  const { state, update } = await jobWithSecret("0-1");
  const on = new TestCluster();
  const running = on.submit();
  on.register("n1");
  on.run(running, "n1");
  const task = state.job(jobId(2));
  if (task)
    state.putJob({ ...on.job(running), id: task.id, spec: { ...on.job(running).spec, ...task.spec } });
  const { remark } = await update({ variables: { set: [{ name: "RATE", value: "1" }], unset: [] } });
  expect(remark).toContain("1 task has started, and keeps");
});
