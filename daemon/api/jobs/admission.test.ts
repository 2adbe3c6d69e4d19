import { expect, it } from "vitest";
import type { SubmitJobRequest__Output } from "../../../proto/gen/gpumesh/v1/SubmitJobRequest.ts";
import { jobId } from "../../../model/ids.ts";
import { updatedSpec } from "../../../model/job/job-change.ts";
import { RETENTION_MS } from "../../../model/job/retention.ts";
import type { SweepRules } from "../../../model/job/sweep.ts";
import type { NodeFacts } from "../../../model/node/node.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { keepsContent } from "../../../state/artifacts/plan.fixture.ts";
import {
  caller,
  contextOf,
  JOB_FILE,
  jobRequest,
  machine,
  NOW,
  propose,
  storeOfMesh,
  uploadHolders,
} from "../api.fixture.ts";
import { rerunJob, resubmitJob, resumeJob } from "./resubmit-job.ts";
import { submitJob, submitJobs } from "./submit-calls.ts";

const content = (digit: string) => ({ id: digit.repeat(64), bytes: 1, nodes: ["one"] });

async function startMesh(facts: Partial<NodeFacts> = {}) {
  const store = await storeOfMesh();
  await propose(store, { kind: "registerNode", at: NOW, facts: { ...machine("one"), ...facts } });
  const context = contextOf(store, { peers: uploadHolders });
  let requests = 0;
  const next = () => ({ requestId: `request-${++requests}`, at: NOW, by: "ann" });
  return {
    submit: (lines = "", fields: Partial<SubmitJobRequest__Output> = {}, user = "ann") =>
      submitJob(
        context,
        { ...jobRequest(next().requestId, JOB_FILE + lines), ...fields },
        caller(user, store),
      ),
    submitAll: async (...files: readonly string[]) => {
      const jobs = files.map((file, nth) => jobRequest(`together-${nth}`, `{command: x, ${file}}`));
      const { jobs: replies = [] } = await submitJobs(context, { jobs }, caller("ann", store));
      return replies.map(({ jobId: id, faults: [fault] = [] }) =>
        fault ? `${fault.path}: ${fault.found}` : id,
      );
    },
    sweep: (rules: SweepRules) =>
      propose(store, {
        kind: "submitSweep",
        ...next(),
        submittedBy: "ann",
        sweep: { name: "search", file: "", trials: 1, atOnce: 1, ...rules },
      }),
    rerun: (id: number, afterMs = 0, user = "ann") =>
      resubmitJob(
        contextOf(store, { now: () => NOW + afterMs }),
        { ...next(), jobId: id },
        caller(user, store),
      ),
    change: (id: number, user = "ann", rights: Partial<Principal> = {}) =>
      rerunJob(
        context,
        {
          ...next(),
          jobId: id,
          failed: false,
          resume: false,
          resumeArgs: "",
          set: [],
          env: [{ name: "RATE", value: "2", literal: false }],
        },
        { ...caller(user, store), ...rights },
      ),
    resume: (id: number, resumeArgs = "", afterMs = 0, rights: Partial<Principal> = {}) =>
      resumeJob(
        contextOf(store, { now: () => NOW + afterMs }),
        { ...next(), jobId: id, resumeArgs },
        { ...caller("ann", store), ...rights },
      ),
    cancel: (id: number) => propose(store, { kind: "cancelJob", ...next(), job: jobId(id) }),
    remove: (id: number) => propose(store, { kind: "removeJobs", ...next(), jobs: [jobId(id)] }),
    putData: (digit: string) =>
      propose(store, {
        kind: "setDataSet",
        ...next(),
        name: "mnist",
        content: { ...content(digit), files: 1 },
      }),
    addContributor: (name: string, workspace: string) =>
      propose(store, {
        kind: "setPerson",
        ...next(),
        name,
        workspace,
        token: { id: name, secretHash: "hash", expiresAt: NOW + 1 },
      }),
    keeps: (id: string, afterMs: number) => keepsContent(store.view(), "one", id, NOW + afterMs),
    spec: (id: number) => store.view().liveJob(jobId(id))?.spec,
  };
}

it("takes the submitter's commit and environment where they apply, and refuses no job for them", async () => {
  const git = { commit: "a".repeat(40), dirty: true };
  const facts = { git, pythonEnvironment: { kind: "conda", prefix: "/opt/env" } };
  const mesh = await startMesh();
  await mesh.submit("", facts);
  expect(mesh.spec(1)).toMatchObject(facts);
  await mesh.submit("setup: make\n", facts);
  expect(mesh.spec(2)).not.toHaveProperty("pythonEnvironment");
  const relative = { pythonEnvironment: { kind: "venv", prefix: "env" } };
  await expect(mesh.submit("", relative)).rejects.toThrow("pythonEnvironment.prefix: give an absolute path");
});

const uploaded = (path = "/opt/env") => ({
  pythonEnvironment: { kind: "conda", prefix: "/opt/env" },
  uploadedEnvironment: { architecture: "x64", folders: [{ path, content: content("e") }], importPaths: [] },
});

it("keeps an uploaded environment for reruns by its owner, until the job's retention ends", async () => {
  const mesh = await startMesh();
  await mesh.submit("", uploaded());
  await mesh.cancel(1);
  expect([RETENTION_MS - 1, RETENTION_MS].map((ms) => mesh.keeps(content("e").id, ms))).toEqual([
    true,
    false,
  ]);
  await expect(mesh.rerun(1, RETENTION_MS)).rejects.toThrow("its environment expired");
  await expect(mesh.rerun(1, 0, "bob")).rejects.toThrow("an environment that ann uploaded");
  await mesh.rerun(1);
  expect(mesh.spec(2)?.uploadedEnvironment).toEqual({ ...uploaded().uploadedEnvironment, owner: "ann" });
});

it.each([
  [{ canMount: false }, "its daemon is not root"],
  [{ architecture: "arm64" }, "has arm64 CPUs, but the environment was built for x64"],
])("refuses an uploaded environment for a node with %j", async (facts, why) => {
  const mesh = await startMesh(facts);
  await mesh.addContributor("ann", "vision");
  const { faults } = await mesh.submit("", uploaded());
  expect(faults?.[0]?.found).toContain(why);
  expect(faults?.[0]?.allowed).toContain("--setup");
});

it("never leaves out an uploaded environment that it cannot use", async () => {
  const mesh = await startMesh();
  await expect(mesh.submit("setup: make\n", uploaded())).rejects.toThrow(
    "cannot be used with a container or setup",
  );
  for (const path of ["/", "env", "/opt/../env", "/opt//env"])
    await expect(mesh.submit("", uploaded(path))).rejects.toThrow("give a normalized absolute path");
});

it("refuses inputs from a job that has no files to give, or that the user may not read", async () => {
  const mesh = await startMesh();
  await mesh.submit("workingDirectory: /home/ann\n");
  await mesh.submit();
  await mesh.cancel(2);
  await mesh.remove(2);
  await mesh.submit("", { array: "0-1000" });
  const { faults = [] } = await mesh.submit("inputsFrom: ['1', '2', '3']\n");
  expect(faults.slice(0, 3).map(({ found }) => found)).toEqual([
    "job 1, which runs in place, so its files are in /home/ann",
    "job 2, which was removed with its files",
    "array 3 with 1001 tasks",
  ]);
  await mesh.addContributor("bob", "vision");
  await expect(mesh.submit("inputsFrom: ['1']\n", {}, "bob")).rejects.toThrow(
    "job 1 belongs to another workspace",
  );
});

it("takes inputs only from a sweep that has a metric", async () => {
  const mesh = await startMesh();
  await mesh.sweep({});
  await mesh.sweep({ metric: { name: "loss", goal: "minimize" } });
  expect((await mesh.submit("inputsFrom: [1]\n")).faults?.[0]?.found).toContain("has no metric");
  expect(await mesh.submit("after: [1]\ninputsFrom: [2]\n")).toEqual({ jobId: 3, faults: [] });
});

const BATCH = `command: 'exec "/lib/slurm/batch" -- job.sh'`;

it.each([
  ["checkpoint: out", "checkpoint: ./out/", "refused, or --resume-from"],
  ["checkpoint: .", "checkpoint: .", "refused, or --resume-from"],
  ["checkpoint: out, array: 0-1", "checkpoint: out", "refused"],
  ["checkpoint: out/sft", "checkpoint: out", "refused"],
  ["checkpoint: out", "checkpoint: .", "refused"],
  ["checkpoint: out/sft", "checkpoint: out/dpo", "queued"],
  ["checkpoint: out2", "checkpoint: out", "queued"],
  ["checkpoint: out", "checkpoint: out/dpo", "queued"],
  ["checkpoint: out/$GPUMESH_JOB_ID", "checkpoint: out/$GPUMESH_JOB_ID", "queued"],
  ["checkpoint: out", "name: eval", "queued"],
  ["name: prepare", "checkpoint: out", "queued"],
  [`checkpoint: ., ${BATCH}`, `checkpoint: ., ${BATCH}`, "queued"],
  ["checkpoint: out", `checkpoint: ., ${BATCH}`, "queued"],
])("with the inputs of a job with %s, one with %s is %s", async (source, reader, verdict) => {
  const mesh = await startMesh();
  const submit = (file: string) =>
    mesh.submit(
      "",
      jobRequest(
        `request-of-${file === source ? "source" : "reader"}`,
        `{${file.includes(BATCH) ? "" : "command: x, "}${file}}`,
      ),
    );
  expect(await submit(source)).toMatchObject({ jobId: 1 });
  const { faults: [fault] = [] } = await submit(`${reader}, inputsFrom: [1]`);
  const resume = fault?.allowed?.includes("--resume-from 1") ? ", or --resume-from" : "";
  expect(
    fault ? `${fault.found?.includes("whose saves") ? "refused" : fault.found}${resume}` : "queued",
  ).toBe(verdict);
});

it("queues a pipeline once, with its sources first and its inputs in the order of the file", async () => {
  const mesh = await startMesh();
  await mesh.submit();
  const files = ["inputsFrom: [a, 1, b], after: [a]", "name: b, after: ['after:a']", "name: a, array: 0-1"];
  expect(await mesh.submitAll(...files)).toEqual([6, 5, 2]);
  expect(await mesh.submitAll(...files)).toEqual([6, 5, 2]);
  expect(mesh.spec(5)?.after).toEqual([{ rule: "after", job: 2 }]);
  expect(mesh.spec(6)).toMatchObject({
    inputsFrom: [2, 1, 5],
    after: [1, 2, 5].map((job) => ({ rule: "afterok", job })),
  });
});

it.each([
  ["after[0]: a cycle: b waits for a", "name: a, after: [b]", "name: b, after: [a]"],
  ["after[1]: c", "name: a", "after: [a, c]"],
  ["inputsFrom[0]: job a, which runs in place", "name: a, workingDirectory: /a", "inputsFrom: [a]"],
  [
    "inputsFrom[0]: job a, whose files would have to be copied",
    "name: a",
    "inputsFrom: [a], workingDirectory: /a",
  ],
  [
    "inputsFrom[0]: job a, whose saves in out",
    "name: a, checkpoint: out",
    "inputsFrom: [a], checkpoint: out",
  ],
  ["nodeCount", "after: [a]", "name: a, nodeCount: 0"],
  ["nodes", "name: a", "after: [a], nodeCount: 9"],
])("queues no job of a pipeline with the fault %s", async (fault, ...files) => {
  const mesh = await startMesh();
  expect(await mesh.submitAll(...files)).toEqual([0, expect.stringContaining(fault)]);
  expect(mesh.spec(1)).toBeUndefined();
});

it("a job in place keeps its inputs from a job of the same folder, and so its wait", async () => {
  const mesh = await startMesh();
  await mesh.submit("workingDirectory: /p\n");
  const { faults } = await mesh.submit("workingDirectory: /other\ninputsFrom: [1]\n");
  expect(faults).toMatchObject([{ path: "inputsFrom[0]" }]);
  await mesh.submit("workingDirectory: /p\ninputsFrom: [1]\n");
  const spec = mesh.spec(2);
  expect(spec && updatedSpec(spec, { after: [] }).after).toEqual([{ rule: "afterok", job: 1 }]);
});

it("a rerun has the rights of the user who asks for it", async () => {
  const mesh = await startMesh();
  await mesh.addContributor("bob", "vision");
  for (const lines of ["", "workspace: vision\nrunAs: ann\n", "workspace: vision\n"])
    await mesh.submit(lines);
  await expect(mesh.rerun(1, 0, "bob")).rejects.toThrow("belongs to another workspace");
  await expect(mesh.rerun(2, 0, "bob")).rejects.toThrow("runAs ann");
  await mesh.rerun(3, 0, "bob");
  expect(mesh.spec(4)?.confined).toBe(true);
});

it("a rerun keeps its dependencies, and follows the rerun of a job that has not met one", async () => {
  const mesh = await startMesh();
  for (const lines of ["", "", "after: ['1']\ninputsFrom: ['2']\n"]) await mesh.submit(lines);
  await mesh.rerun(3);
  expect(mesh.spec(4)?.after?.map(({ job }) => job)).toEqual([1, 2]);
  await mesh.cancel(1);
  await expect(mesh.rerun(3)).rejects.toThrow("afterok:1 can never be satisfied");
  await mesh.rerun(1);
  await mesh.rerun(3);
  expect(mesh.spec(6)?.after?.map(({ job }) => job)).toEqual([5, 2]);
});

it("a rerun has the same code, and the same version of its data until that expires", async () => {
  const mesh = await startMesh();
  await mesh.putData("a");
  await mesh.submit("data: [{name: mnist}]\n", { code: content("c") });
  const original = mesh.spec(1);
  await mesh.submit("data: [{name: mnist}]\n");
  for (const id of [1, 2]) await mesh.cancel(id);
  expect(await mesh.rerun(2, RETENTION_MS)).toEqual({ jobId: 3, faults: [] });
  await mesh.putData("b");
  await mesh.rerun(1, RETENTION_MS - 1);
  expect(mesh.spec(4)).toEqual({ ...original, rerunOf: 1 });
  await expect(mesh.rerun(1, RETENTION_MS)).rejects.toThrow("its version of data set mnist expired");
});

it.each([
  ["submitted without --checkpoint", "", ""],
  ["--resume-args: give", "checkpoint: out\n", "a\0b"],
])("refuses to resume: %s", async (why, lines, resumeArgs) => {
  const mesh = await startMesh();
  await mesh.submit(lines);
  await expect(mesh.resume(1, resumeArgs)).rejects.toThrow(why);
});

it("a deadline binds a resumed job only until it has passed", async () => {
  const mesh = await startMesh();
  await mesh.submit(`checkpoint: out\ntime: 1m\ndeadline: ${new Date(NOW + 90_000).toISOString()}\n`);
  await mesh.cancel(1);
  expect(await mesh.resume(1, "", 60_000)).toMatchObject({ faults: [{ path: "deadline" }] });
  await expect(mesh.resume(1, "", 90_000)).rejects.toThrow("ended with no checkpoint");
});

it("a rerun of a colleague's job has the account of the user who asks, and none of the colleague's uploads", async () => {
  const mesh = await startMesh();
  for (const name of ["ann", "amy"]) await mesh.addContributor(name, "vision");
  await mesh.submit();
  await mesh.submit("", { code: content("1") });
  await mesh.rerun(1, 0, "amy");
  expect([1, 3].map((id) => mesh.spec(id)?.account?.name)).toEqual(["ann", "amy"]);
  await expect(mesh.rerun(2, 0, "amy")).rejects.toThrow("job 2 runs code that ann uploaded");
  await mesh.rerun(2, 0, "root");
  expect(mesh.spec(4)).toMatchObject({ confined: true, account: { name: "ann" } });
});

it("a rerun with one changed variable has the same code, data and other variables", async () => {
  const mesh = await startMesh();
  await mesh.putData("a");
  await mesh.submit("data: [{name: mnist}]\nenvironmentVariables: {RATE: 1, SEED: 7}\n", {
    code: content("c"),
  });
  await mesh.putData("b");
  await mesh.change(1);
  const environment = [
    { name: "RATE", value: "2" },
    { name: "SEED", value: "7" },
  ];
  expect(mesh.spec(2)).toEqual({ ...mesh.spec(1), environment, rerunOf: 1 });
});

it("a changed rerun reads nothing that a submit of its user could not", async () => {
  const mesh = await startMesh();
  for (const name of ["ann", "amy"]) await mesh.addContributor(name, "vision");
  await mesh.putData("a");
  await mesh.submit("secrets: {KEY: value}\n");
  await mesh.submit("", { code: content("1") });
  await mesh.submit("data: [{name: mnist}]\n");
  await mesh.submit("secrets: {KEY: value}\n", {}, "root");
  await expect(mesh.change(1, "amy")).rejects.toThrow("has secrets of ann");
  await expect(mesh.change(2, "amy")).rejects.toThrow("runs code that ann uploaded");
  expect(await mesh.change(3, "amy")).toMatchObject({ jobId: 5 });
  await mesh.putData("b");
  await expect(mesh.change(3, "amy")).rejects.toThrow("an earlier version of data set mnist");
  await mesh.rerun(3, 0, "amy");
  await expect(mesh.change(6, "amy")).rejects.toThrow("an earlier version of data set mnist");
  await expect(mesh.change(4, "root", { role: "contributor", isReduced: true })).rejects.toThrow(
    "higher role",
  );
});

it("new resume arguments count as a change", async () => {
  const mesh = await startMesh();
  await mesh.submit("checkpoint: out\nresumeArgs: last\nsecrets: {KEY: value}\n");
  await mesh.cancel(1);
  const reduced = { role: "contributor", isReduced: true } as const;
  await expect(mesh.resume(1, "$KEY", 0, reduced)).rejects.toThrow("higher role");
  for (const same of ["", "last"])
    await expect(mesh.resume(1, same, 0, reduced)).rejects.toThrow("ended with no checkpoint");
});
