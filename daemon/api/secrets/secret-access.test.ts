import { randomUUID } from "node:crypto";
import { assert, beforeEach, describe, expect, it } from "vitest";
import { parseSweepFile } from "../../../jobfile/sweep/sweep-file.ts";
import type { Command } from "../../../model/command.ts";
import { jobId } from "../../../model/ids.ts";
import type { JobRecord } from "../../../model/job/job.ts";
import { toBucket } from "../../../jobfile/volumes/volumes.ts";
import { findPrincipal, type Credential, type Principal } from "../../../model/users/principal.ts";
import { Admission } from "../../../scheduler/admission/admission.ts";
import { PERSONAL_SECRETS_MAX } from "../../../state/apply/secret.ts";
import { makeMesh } from "../../mesh/tls/listener.fixture.ts";
import { orderBucketTask } from "../../orders/bucket-order.ts";
import { secretsOfJob } from "../../orders/open-secrets.ts";
import { KEPT_OWNER, unseal } from "../../security/sealing.ts";
import type { MemoryStore } from "../../state-store/testing/memory-store.ts";
import { authorityKeyOf, type ApiContext } from "../api-context.ts";
import { contextOf, JOB_FILE, jobRequest, MESH_ID, NOW, propose, storeOfMesh } from "../api.fixture.ts";
import { rerunJob, resubmitJob } from "../jobs/resubmit-job.ts";
import { submitJob } from "../jobs/submit-calls.ts";
import { setPool } from "../pools/pool-file-calls.ts";
import { beginCaRotation, finishCaRotation } from "./ca-rotation-calls.ts";
import { listSecrets, setPersonalSecret, setSecret } from "./secret-calls.ts";

const { authority } = await makeMesh(MESH_ID);
const NAMES_KEY = "secrets: [KEY]";
const BUCKET = { url: "s3://models", user: "lab", secret: "KEY" };

let store: MemoryStore;
let context: ApiContext;
beforeEach(async () => {
  store = await storeOfMesh(authority);
  context = contextOf(store);
  for (const name of ["ann", "bob"]) await commit({ kind: "setPerson", name });
  await commit({ kind: "setPerson", name: "olga", role: "operator" });
  await commit({ kind: "setPerson", name: "vera", role: "operator", workspace: "vision" });
});

function commit(command: Pick<Command, "kind"> & Record<string, unknown>): Promise<void> {
  return propose(store, { at: NOW, requestId: randomUUID(), by: "admin", ...command } as Command);
}

function as(name: string, credential: Credential = { kind: name === "admin" ? "admin" : "user" }): Principal {
  const principal = findPrincipal(store.view().mesh, { name, credential }, NOW);
  assert(principal);
  return principal;
}

function set(user: Principal, value: string | null, { name = "KEY", workspace = "" } = {}) {
  const request = { requestId: randomUUID(), name, workspace, ...(value !== null && { value }) };
  return setSecret(context, request, user);
}

function setPersonal(user: Principal, value: string) {
  return setPersonalSecret(context, { requestId: randomUUID(), name: "KEY", value }, user);
}

function setProvider(kept: string | null): Promise<void> {
  const provider = kept && { name: "cloud", programs: {}, secrets: [{ name: "KEY", kept }] };
  return commit({ kind: "setProvider", name: "cloud", provider });
}

function submit(user: Principal, more = NAMES_KEY) {
  return submitJob(context, jobRequest(randomUUID(), JOB_FILE + more), user);
}

function rerun(user: Principal, { id }: JobRecord) {
  return resubmitJob(context, { requestId: randomUUID(), jobId: id }, user);
}

async function queued(call: ReturnType<typeof submit>): Promise<JobRecord> {
  const reply = await call;
  expect(reply.faults).toEqual([]);
  const job = store.view().liveJob(jobId(Number(reply.jobId)));
  assert(job);
  return job;
}

/** What the job's nodes would get now: the value of KEY, or the fault. */
function open(job: Pick<JobRecord, "requestId" | "spec">): string | undefined {
  const { values, fault } = secretsOfJob(store.view(), job) ?? {};
  return fault ?? values?.["KEY"];
}

describe("a provider's secret", () => {
  beforeEach(async () => void (await set(as("admin"), "cloud-key")));

  it.for([
    NAMES_KEY,
    "containerSettings: { imageSourceRegistry: { image: i, credentials: { username: u, secret: KEY } } }",
    `volumes: { v: ${JSON.stringify(BUCKET)} }`,
    `export: ${JSON.stringify(BUCKET)}`,
  ])("is refused even in an owner's job with %s", async (more) => {
    await setProvider("KEY");
    await expect(submit(as("admin"), more)).rejects.toThrow("secret KEY is a cloud provider's key");
  });

  it("reaches no job through its pool's volumes or defaults", async () => {
    const setFile = (file: object) =>
      setPool(
        context,
        { requestId: randomUUID(), pool: "default", poolFile: JSON.stringify(file) },
        as("admin"),
      );
    await setProvider("KEY");
    expect((await setFile({ volumes: { v: BUCKET } })).faults).toEqual([]);
    expect(JSON.stringify((await submit(as("ann"), "")).faults)).toContain("provider's key");
    expect((await setFile({ defaults: { export: BUCKET } })).faults).toEqual([]);
    await expect(submit(as("ann"), "")).rejects.toThrow("provider's key");
  });

  it("is withheld from a job, a rerun and an export that were there before the provider", async () => {
    const job = await queued(submit(as("ann")));
    expect(open(job)).toBe("cloud-key");
    await setProvider("KEY");
    expect(open(job)).toContain("provider's key");
    await expect(rerun(as("ann"), job)).rejects.toThrow("provider's key");
    const bucket = toBucket("export", BUCKET);
    const reply = await orderBucketTask(
      { view: store.view(), peers: context.peers, signal: new AbortController().signal },
      { ...job, spec: { ...job.spec, secrets: [], resumeBucket: bucket } as JobRecord["spec"] },
      { bucket, task: { kind: "find" }, node: undefined },
    );
    expect(reply.failure).toContain("provider's key");
  });

  it.for(["removed", "replaced"])(
    "stays withheld until it has a new value, if its provider is %s",
    async (fate) => {
      const job = await queued(submit(as("ann")));
      await set(as("admin"), "other-key", { name: "other" });
      await setProvider("KEY");
      await setProvider(fate === "removed" ? null : "other");
      expect(open(job)).toContain("provider's key");
      await set(as("admin"), "for-jobs");
      expect(open(job)).toBe("for-jobs");
    },
  );

  it("cannot be set or removed by a workspace's operator, nor can a secret of the whole mesh", async () => {
    await set(as("vera"), "hers", { name: "team" });
    await setProvider("team");
    for (const name of ["KEY", "team"])
      for (const value of ["new", null])
        await expect(set(as("vera"), value, { name })).rejects.toThrow("only to workspace vision");
    await set(as("admin"), null, { name: "team" });
    await expect(set(as("vera"), "new", { name: "team" })).rejects.toThrow("provider's key");
  });
});

it("a workspace's secret goes by the job's workspace, also for a job that is already queued", async () => {
  await set(as("admin"), "value");
  const early = await queued(submit(as("ann")));
  await set(as("admin"), "value", { workspace: "vision" });
  expect(open(early)).toContain("belongs to another workspace");
  await expect(submit(as("admin"))).rejects.toThrow("belongs to another workspace");
  expect(open(await queued(submit(as("ann"), `${NAMES_KEY}\nworkspace: vision`)))).toBe("value");
});

describe("a personal secret", () => {
  beforeEach(async () => {
    await set(as("admin"), "the mesh's");
    expect(await set(as("ann"), "ann's")).toEqual({ personal: true });
  });
  const admission = (user: Principal) => new Admission(store.view(), user, NOW);
  const lowered = () => as("olga", { kind: "user", roleMax: "contributor" });

  it("goes before the mesh's, only in its user's jobs and list", async () => {
    await setPersonal(as("olga"), "olga's");
    const values = [];
    for (const name of ["ann", "bob", "olga", "admin"]) values.push(open(await queued(submit(as(name)))));
    expect(values).toEqual(["ann's", "the mesh's", "olga's", "the mesh's"]);
    const list = async (name: string) =>
      (await listSecrets(context, {}, as(name))).secrets?.map(
        (one) => `${one.name} ${one.kind} ${one.setBy}`,
      );
    expect(await list("ann")).toEqual(["KEY shared admin", "KEY personal ann"]);
    expect(await list("admin")).toEqual(["KEY shared admin"]);
  });

  it("is renewed for a queued job, and no other value replaces it after its removal", async () => {
    const job = await queued(submit(as("ann")));
    await set(as("ann"), "newer");
    expect(open(job)).toBe("newer");
    await set(as("ann"), null);
    expect(open(job)).toContain("gpumesh secret set KEY --personal");
    await expect(set(as("ann"), null)).rejects.toThrow("ann has no personal secret KEY");
  });

  it("stays in its user's rerun, and is in no colleague's", async () => {
    const job = await queued(submit(as("ann")));
    const changed = { requestId: randomUUID(), jobId: job.id, set: ["name=other"], env: [], resumeArgs: "" };
    expect(open(await queued(rerunJob(context, changed as never, as("ann"))))).toBe("ann's");
    expect(open(await queued(rerun(as("bob"), job)))).toBe("the mesh's");
    // An operator's rerun runs under ann's account.
    await setPersonal(as("olga"), "olga's");
    expect(open(await queued(rerun(as("olga"), job)))).toBe("the mesh's");
  });

  it("serves the export that its user adds to a colleague's job", async () => {
    const { spec } = await queued(submit(as("bob")));
    const { export: _, ...job } = spec;
    const asked = {
      bucket: toBucket("export", { ...BUCKET, secret: "only-hers" }),
      everySeconds: 0,
      merge: false,
    };
    await set(as("ann"), "ann's", { name: "only-hers" });
    const says = (name: string) => JSON.stringify(admission(as(name)).export(job, asked));
    expect(says("bob")).toContain("no secret only-hers");
    expect(says("ann")).not.toContain("no secret only-hers");
  });

  it("cannot be named by another user, or by a provider", async () => {
    const { faults } = await submit(as("bob"), "secrets: { KEY: { secret: ann/KEY } }");
    expect(faults).toHaveLength(1);
    await expect(set(as("admin"), null, { name: "ann/KEY" })).rejects.toThrow("give a secret name");
    await expect(setProvider("ann/KEY")).rejects.toThrow("no secret ann/KEY");
  });

  it("is out of reach for a service and for a token with a lower role", async () => {
    await setPersonal(as("olga"), "olga's");
    const job = await queued(submit(as("olga")));
    const service: Principal = { name: "ann", role: "contributor", credential: { kind: "service" } };
    for (const caller of [lowered(), service]) {
      await expect(set(caller, "other")).rejects.toThrow("has no personal secrets");
      expect(open(await queued(submit(caller)))).toBe("the mesh's");
      expect(open(await queued(rerun(caller, job)))).toBe("the mesh's");
    }
    const update = (user: Principal) =>
      admission(user).update({ ...job, hasStarted: false }, { env: [{ name: "BASH_ENV", value: "x" }] }).kind;
    expect([update(as("olga")), update(lowered())]).toEqual(["admitted", "denied"]);
    expect(admission(lowered()).requeue(job).kind).toBe("denied");
    expect(open(await queued(submit(as("ann", { kind: "user", roleMax: "contributor" }))))).toBe("ann's");
  });

  it("goes with its user, whose jobs and sweeps get none of a later namesake", async () => {
    const job = await queued(submit(as("ann")));
    const file = JSON.stringify({
      name: "s",
      parameters: { x: { values: [1] } },
      job: { command: "run {{x}}", gpus: 0, secrets: ["KEY"] },
    });
    const sweep = { name: "s", file, trials: 1, atOnce: 1, credential: { kind: "user" } };
    await commit({ kind: "submitSweep", submittedBy: "ann", sweep });
    const openTrial = () => {
      const [[stored], parsed] = [store.view().sweeps.values(), parseSweepFile(file)];
      assert(stored && parsed.kind !== "faults", JSON.stringify(parsed));
      const verdict = admission(as("ann")).trial(stored, parsed, 0);
      assert(verdict.kind === "admitted");
      return open({ requestId: "", spec: verdict.value });
    };
    expect(openTrial()).toBe("ann's");

    await commit({ kind: "removePerson", name: "ann" });
    await commit({ kind: "setPerson", name: "ann", at: NOW + 1 });
    expect(store.view().mesh?.secrets).toHaveLength(1);
    await set(as("ann"), "the new ann's");
    expect(open(await queued(submit(as("ann"))))).toBe("the new ann's");
    expect(open(job)).toContain("no longer exists");
    expect(admission(as("bob")).requeue(job).kind).toBe("denied");
    expect(openTrial()).toBe("the mesh's");
  });

  it("is limited in number and size for each user", async () => {
    await expect(set(as("ann"), "x".repeat(13_000))).rejects.toThrow("12 kB");
    for (let nth = 1; nth < PERSONAL_SECRETS_MAX; nth++) await set(as("ann"), "x", { name: `s${nth}` });
    await expect(set(as("ann"), "x", { name: "more" })).rejects.toThrow("at most 20");
    expect(await set(as("bob"), "x".repeat(12_000))).toEqual({ personal: true });
  });

  it("is sealed again with a new CA key", async () => {
    const job = await queued(submit(as("ann")));
    await beginCaRotation(context, { number: 1 }, as("admin"));
    const holders = [{ digest: "a", node: 1 }];
    await commit({ kind: "noteCertified", number: 1, stage: "rotating", holders });
    await finishCaRotation(context, { number: 1, force: true }, as("admin"));
    const { name = "", sealed = "" } = store.view().mesh?.secrets?.at(-1) ?? {};
    expect(unseal(authorityKeyOf(store), { owner: KEPT_OWNER, name }, sealed)).toBe("ann's");
    expect(open(job)).toBe("ann's");
  });
});
