import { X509Certificate } from "node:crypto";
import { Metadata } from "@grpc/grpc-js";
import { assert } from "vitest";
import {
  caller as admin,
  contextOf,
  machine,
  MESH_ID,
  NOW,
  propose,
  reply,
  SECRET,
  storeOfMesh,
  until,
} from "../../daemon/api/api.fixture.ts";
import { setPool } from "../../daemon/api/pools/pool-file-calls.ts";
import wire from "../../proto/gen/wire.json" with { type: "json" };
import type { ApiContext } from "../../daemon/api/api-context.ts";
import { apiService, type ApiOptions } from "../../daemon/api/api-service.ts";
import type { AuditTrail } from "../../daemon/api/audit/audit-trail.ts";
import { leaderCalls } from "../../daemon/api/leader-calls.ts";
import { answerBatchAi } from "../../daemon/http/batch-ai/answer-batch-ai.ts";
import { answerCall } from "../../daemon/http/connect/answer-call.ts";
import { CALLS_PATH } from "../../daemon/http/port-request.ts";
import { usersFrom } from "../../daemon/leader/membership.ts";
import { startSweeping } from "../../daemon/leader/sweeping.ts";
import { Directory } from "../../daemon/mesh/members/directory.ts";
import { createAuthority, createKeyAndRequest, issueCertificate } from "../../daemon/security/ca.ts";
import { hashSecret } from "../../daemon/security/join-token.ts";
import type { MemoryStore } from "../../daemon/state-store/testing/memory-store.ts";
import type { LeaderCallName } from "../../proto/api-calls.ts";
import { fromJson } from "../../proto/json.ts";
import { parseJobFile } from "../../jobfile/parse-job-file.ts";
import { resolve } from "../../jobfile/resolve.ts";
import type { Command, SubmitJob } from "../../model/command.ts";
import { jobId, type JobId } from "../../model/ids.ts";
import type { JobSpec } from "../../model/job/job.ts";
import type { Credential } from "../../model/users/principal.ts";
import { restoreRecord } from "../../state/records.ts";
import { CALLERS, USERS, type Caller } from "./callers.ts";
import type { Row } from "./rules.ts";

export const WORKSPACES = "/subscriptions/s/resourcegroups/g/providers/microsoft.batchai/workspaces";
export const CONTENT = { id: "e".repeat(64), bytes: 1, nodes: ["one"] };

const ENVIRONMENT = {
  pythonEnvironment: { kind: "conda", prefix: "/opt/env" },
  uploadedEnvironment: {
    architecture: "x64",
    folders: [{ path: "/opt/env", content: CONTENT }],
    importPaths: [],
  },
} as const;

const authority = await createAuthority(MESH_ID);
const certificates = new Map(
  await Promise.all(CALLERS.map(async (one) => [one, await certify(one)] as const)),
);
const calls = leaderCalls(
  () => [],
  () => null,
  { all: () => [] },
);
const trail = { note: () => {} } as unknown as AuditTrail;

/** A mesh in memory, which one caller reaches through the daemon's own authentication. */
export class Scene {
  readonly job: Readonly<Record<string, unknown>>;
  /** The fields of a request beside its file. */
  readonly attached: Partial<typeof ENVIRONMENT>;
  readonly store: MemoryStore;
  readonly #caller: Caller;
  #requests = 0;

  constructor(store: MemoryStore, caller: Caller, row: Pick<Row, "job" | "uploadsEnvironment">) {
    this.store = store;
    this.#caller = caller;
    this.job = { command: "train", slotsPerNode: 1, workspace: "vision", ...row.job };
    this.attached = row.uploadsEnvironment ? ENVIRONMENT : {};
  }

  static async open(caller: Caller, row: Row): Promise<Scene> {
    const scene = new Scene(await storeOfMesh(authority), caller, row);
    await scene.#addPools();
    await scene.#addUsers();
    await scene.storeJob({ command: "x", workspace: "speech" }, { submittedBy: "other" });
    await scene.storeJob(
      { command: "x", workspace: "vision", workingDirectory: "/home" },
      { submittedBy: "other" },
    );
    await scene.end(
      await scene.storeJob(
        { command: "x", workspace: "vision", checkpoint: "out" },
        { submittedBy: "other" },
      ),
    );
    return scene;
  }

  /** Throws the refusal, or the faults of the reply. */
  async call(name: LeaderCallName, fields: object): Promise<unknown> {
    const request = {
      ...(name !== "SubmitJobs" && name !== "DryRun" && { requestId: this.#nextId() }),
      ...fields,
    };
    const reply = this.#caller.token
      ? await this.send("POST", `${CALLS_PATH}${name}`, request)
      : await this.#callWithCertificate(name, request);
    const text = JSON.stringify(reply);
    if (text.includes('"allowed"')) throw new Error(text);
    return reply;
  }

  /** A request to the HTTPS port. */
  async send(method: string, path: string, body: object): Promise<unknown> {
    const headers = { authorization: `Bearer gmt_0123abcd_${SECRET}` };
    const request = {
      method,
      path,
      headers,
      origin: "https://mesh",
      from: "",
      body: Buffer.from(JSON.stringify(body)),
    };
    const sources = {
      context: this.#context(),
      self: "one",
      trail,
      calls: () => calls,
      takeContent: () => assert.fail(),
    };
    const answer = path.startsWith(CALLS_PATH)
      ? await answerCall(sources, request, new AbortController().signal)
      : await answerBatchAi(sources, request);
    const text = Buffer.from(answer.body as Uint8Array).toString();
    if (answer.status !== 200) throw new Error(text);
    return JSON.parse(text);
  }

  /** Stores a job past admission, as if it came from a time of more rights and fewer limits. */
  async storeJob(
    properties: object,
    more: Partial<SubmitJob> = {},
    fields: Partial<JobSpec> = {},
  ): Promise<JobId> {
    const parsed = parseJobFile(JSON.stringify({ name: "stored", ...properties }));
    assert(parsed.kind === "job", JSON.stringify(parsed));
    const spec = { ...resolve(parsed.job), ...this.#uploads(), ...fields, credential: this.#credential() };
    const id = jobId(this.store.view().newestJob + 1);
    await this.commit({ kind: "submitJob", submittedBy: this.#caller.name, spec, ...more });
    return id;
  }

  /** The same for a sweep of one trial. */
  async storeSweep(job: object): Promise<JobId> {
    const sweep = {
      name: "s",
      file: sweepFile(job),
      trials: 1,
      atOnce: 1,
      attached: this.#uploads(),
      credential: this.#credential(),
    };
    await this.commit({ kind: "submitSweep", submittedBy: this.#caller.name, sweep });
    return jobId(this.store.view().newestJob);
  }

  /** Cancels the job, which leaves a checkpoint. */
  async end(id: JobId): Promise<JobId> {
    const job = this.store.view().job(id);
    const steps = [{ name: "1", attempt: 1, at: NOW, parts: [] }];
    restoreRecord(this.store.view() as never, { kind: "job", job: { ...job, steps } } as never);
    await this.commit({ kind: "cancelJob", job: id });
    return id;
  }

  /** Lets the leader make the trial of the newest sweep. Throws the reason if it stops the sweep instead. */
  async makeTrial(): Promise<void> {
    const view = this.store.view();
    const id = jobId(view.newestJob);
    const stop = startSweeping({ store: this.store, now: () => NOW, log: () => {} });
    await until(() => view.newestJob > id || view.sweeps.get(id)?.stopped !== null).finally(stop);
    const stopped = view.sweeps.get(id)?.stopped;
    if (stopped) throw new Error(stopped);
  }

  async readNewest(): Promise<JobSpec> {
    const view = this.store.view();
    const id = jobId(view.newestJob);
    // Of a job with components, this is the last sidecar.
    const job = view.job(id);
    const newest = job ? await this.store.wholeJob(job) : view.array(id);
    assert(newest);
    return newest.spec;
  }

  commit(command: Pick<Command, "kind"> & Record<string, unknown>): Promise<void> {
    return propose(this.store, { at: NOW, requestId: this.#nextId(), by: "root", ...command } as Command);
  }

  async #addPools(): Promise<void> {
    for (const node of ["two", "three"])
      await this.commit({ kind: "admitNode", node, tokenId: "t1", secretHash: hashSecret(SECRET) });
    for (const facts of [
      machine("one"),
      machine("two"),
      { ...machine("three"), pool: "strict", architecture: "arm64" },
    ])
      await this.commit({ kind: "registerNode", facts });
    const files = { default: "cloudIdentity: true", strict: "limits: {time: 1h, priority: normal}" };
    for (const [pool, poolFile] of Object.entries(files))
      await setPool(this.#context(), { requestId: this.#nextId(), pool, poolFile }, admin("root"));
  }

  async #addUsers(): Promise<void> {
    await this.commit({
      kind: "configureMesh",
      voterReplaceAfterMs: null,
      votersMax: null,
      userIsolation: true,
      ownJobsOnly: true,
    });
    for (const user of USERS) await this.commit({ kind: "setPerson", ...user });
    const { name, token } = this.#caller;
    const named = {
      id: "0123abcd",
      name: token?.personal ? `${name}/ci` : name,
      secretHash: hashSecret(SECRET),
      expiresAt: NOW + 1,
    };
    if (token) await this.commit({ kind: "createApiToken", token: { ...named, ...token } });
    await this.commit({ kind: "removePerson", name: "rex" });
    await this.commit({ kind: "setSecret", name: "theirs", sealed: "x", workspace: "speech" });
    await this.commit({ kind: "setSecret", name: "cloud", sealed: "x" });
    const provider = { name: "cloud", programs: {}, secrets: [{ name: "KEY", kept: "cloud" }] };
    await this.commit({ kind: "setProvider", name: "cloud", provider });
    // So that all may name this upload.
    await this.commit({ kind: "setDataSet", name: "items", content: { ...CONTENT, files: 1 } });
  }

  #callWithCertificate(name: LeaderCallName, fields: object): Promise<unknown> {
    const service = apiService({
      ...this.#context(),
      leaderCalls: () => calls,
      self: "one",
    } as unknown as ApiOptions);
    const call = {
      request: fromJson(wire.services.Api.methods[name].requestType, fields),
      metadata: new Metadata(),
      getAuthContext: () => ({ sslPeerCertificate: certificates.get(this.#caller) }),
      getDeadline: () => Infinity,
      sendMetadata: () => {},
    };
    return reply((done) => service[name](call as never, done as never));
  }

  #context(): ApiContext {
    const directory = new Directory(MESH_ID, [], undefined, undefined, usersFrom(this.store.view()));
    return contextOf(this.store, { directory });
  }

  #credential(): Credential {
    const { kind, token } = this.#caller;
    return { kind, ...(token?.personal && { roleMax: token.role }) };
  }

  #uploads() {
    const { uploadedEnvironment: uploaded } = this.attached;
    return uploaded && { ...ENVIRONMENT, uploadedEnvironment: { ...uploaded, owner: this.#caller.name } };
  }

  #nextId(): string {
    return `request-${++this.#requests}`;
  }
}

export function sweepFile(job: object): string {
  return JSON.stringify({ name: "s", parameters: { X: { values: [1] } }, job });
}

async function certify({ kind, name }: Caller): Promise<X509Certificate> {
  const number = USERS.findIndex((user) => user.name === name) + 1;
  const identity = {
    role: kind === "daemon" ? "daemon" : "client",
    name,
    ...(kind === "user" && { person: number }),
  } as const;
  const { requestPem } = await createKeyAndRequest(name);
  const issued = await issueCertificate(authority, {
    ...identity,
    meshId: MESH_ID,
    requestPem,
    days: 1,
    now: new Date(),
  });
  assert(issued.kind === "issued");
  return new X509Certificate(issued.certificatePem);
}
