import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { request } from "node:https";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { promisify } from "node:util";
import { status, type ServiceError } from "@grpc/grpc-js";
import { afterAll, beforeAll, expect, it } from "vitest";
import { readContext } from "../../../cli/client/context.ts";
import { openDaemonChannel } from "../../../cli/client/daemon-channel.ts";
import { needOf, whyNotEnough } from "../../../daemon/api/middleware/roles.ts";
import wire from "../../../proto/gen/wire.json" with { type: "json" };
import type { Access } from "../../../model/users/principal.ts";
import { USER_ROLES } from "../../../model/users/user.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { makeInstalledLike } from "../../harness/installed-like.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

interface Method {
  readonly requestType: string;
  readonly requestStream?: boolean;
  readonly responseStream?: boolean;
}
const methods = Object.entries<Method>(wire.services.Api.methods);
const CALL_MS_MAX = 20_000;
let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 1, slots: 1, beforeStart: makeInstalledLike });
});
afterAll(() => mesh?.stop());

/** Each role for the whole mesh, and two of them for one workspace. */
const accesses: readonly Access[] = [
  ...USER_ROLES.map((role) => ({ role })),
  { role: "contributor", workspace: "vision" },
  { role: "owner", workspace: "vision" },
];

it.each(accesses)("a user with %o may make its calls and no others", async (access) => {
  const line = await lineOf(`p-${access.role}-${access.workspace ?? "all"}`, access);
  const api = line.api as unknown as Readonly<Record<string, Call>>;
  const permitted: string[] = [];
  for (const [name, method] of methods) {
    const { code } = await answerOf(api, name, {}, method);
    if (code !== status.PERMISSION_DENIED) permitted.push(name);
  }
  line.close();
  const own = ["CreateApiToken", "ListApiTokens", "RevokeApiToken", "SetSubscription", "ListSubscriptions"];
  expect(new Set(permitted)).toEqual(new Set([...callsOf(access), ...own]));
});

it.each(accesses)("so may a token with %o over HTTPS", async (access) => {
  await expectCalls(await askerOf(`t-${access.role}-${access.workspace ?? "all"}`, access), access);
});

it.each(accesses)("a personal token of %o follows its user's demotion and removal", async (access) => {
  const name = `own-${access.role}-${access.workspace ?? "all"}`;
  const user = await logIn(name, access);
  const ask = askWith(JSON.parse(await user("api-token", "create", "mine", "--output", "json")));
  await expectCalls(ask, access);
  await mesh.client.setPerson(name, { role: "reader" });
  await expectCalls(ask, { ...access, role: "reader" });
  await mesh.client.removePerson(name);
  await mesh.client.setPerson(name, access);
  expect((await ask("GetMesh")).code).toBe(401);
});

it("self-service reaches no higher role, and nothing of another user", async () => {
  const [ann, bob] = [
    await logIn("ann", { role: "contributor" }),
    await logIn("bob", { role: "contributor" }),
  ];
  await ann("api-token", "create", "mine");
  await ann("notify", "add", "me", "--mail", "ann@localhost");
  for (const [line, why] of [
    ["api-token create up --role operator", "cannot have the role operator"],
    ["api-token revoke ann/mine", "there is no token"],
    ["notify remove ann/me", "there is no notification"],
    ["notify add x --on job --command id", "only owners"],
    ["notify add x --on job --webhook https://127.0.0.1:1", "only owners"],
    ["notify add x --user ann --mail bob@localhost", "only owners"],
    ["notify add x --on node --mail bob@localhost", "only owners"],
  ] as const)
    await expect(bob(...line.split(" "))).rejects.toThrow(why);
  expect((await bob("api-token", "list")) + (await bob("notify", "list"))).not.toContain("ann");
  const [login, same] = await Promise.all([bob("api-token", "print"), bob("api-token", "print")]);
  expect(same).toBe(login);
  await bob("api-token", "revoke", "login-1");
  expect(await bob("api-token", "print")).not.toBe(login);
  await mesh.client.removePerson("ann");
  expect(await mesh.client.subscriptions()).toEqual([]);
});

async function expectCalls(ask: Asker, access: Access): Promise<void> {
  const permitted: string[] = [];
  for (const [name] of methods) {
    const { code } = await ask(name);
    if (code !== 403 && code !== 501) permitted.push(name);
  }
  const notOverHttp = new Set([
    "PutTree",
    "GrantJobFiles",
    "Tunnel",
    "CreateApiToken",
    "GetCaRotation",
    "BeginCaRotation",
    "FinishCaRotation",
    "TakeBackup",
    "SetBackupSchedule",
  ]);
  expect(permitted).toEqual(callsOf(access).filter((name) => !notOverHttp.has(name)));
}

it("a role for one workspace reaches no job, secret or pool of another, and the audit tells who tried", async () => {
  const { client } = mesh;
  const jobId = await mesh.submit({ workspace: "speech", customToolkitSettings: { commandLine: "true" } });
  await client.setSecret("SPEECH_KEY", "hunter2", { workspace: "speech" });
  const program = "#!/bin/sh\n";
  await client.setProvider("none", { create: program, delete: program, list: program });
  const machine = { cpus: 1, memoryMib: 1_024, dedicatedMost: 1 };
  await client.createPool("speech-gpus", { ...machine, workspace: "speech" });
  const job = (more: object) => ({
    requestId: randomUUID(),
    jobFile: JSON.stringify({ name: "x", customToolkitSettings: { commandLine: "true" }, ...more }),
  });
  const asked = [
    ["GetJob", { jobId }, `job ${jobId}`],
    ["CancelJob", { requestId: randomUUID(), jobId }, `job ${jobId}`],
    ["WatchJob", { jobId }, `job ${jobId}`],
    ["ReadLog", { jobId }, `job ${jobId}`],
    ["SubmitJob", job({ workspace: "speech" }), "the job"],
    ["SubmitJob", job({ secrets: { KEY: { secret: "SPEECH_KEY" } } }), "secret SPEECH_KEY"],
    ["SubmitJob", job({ pool: "speech-gpus" }), "pool speech-gpus"],
    ["SubmitJob", job({ checkpoint: "out", resumeFrom: String(jobId) }), `job ${jobId}`],
    ["GetPoolHistory", { pool: "speech-gpus" }, "pool speech-gpus"],
    ["PlanPool", { pool: "speech-gpus" }, "pool speech-gpus"],
  ] as const;
  const line = await lineOf("vera", { role: "contributor", workspace: "vision" });
  const ask = await askerOf("vera-script", { role: "contributor", workspace: "vision" });
  const api = line.api as unknown as Readonly<Record<string, Call>>;
  for (const [name, request, thing] of asked) {
    const why = `has access only to workspace vision, but ${thing} belongs to another workspace`;
    const method = methods.find(([known]) => known === name)?.[1];
    expect(await answerOf(api, name, request, method)).toMatchObject({ details: `vera ${why}` });
    const refusal = { code: "permission_denied", message: `vera-script ${why}` };
    expect(await ask(name, request)).toEqual({ code: 403, body: refusal });
  }
  const { entries } = await client.audit({ user: "vera" });
  expect(entries.map(({ call, refusal }) => [call, refusal.includes("another workspace")])).toEqual(
    asked.map(([name]) => [name, true]),
  );

  expect(await answerOf(api, "SubmitJob", job({}))).toMatchObject({ code: status.OK });
  const { body } = await ask("ListJobs");
  expect(body).toMatchObject({ jobs: [{ workspace: "vision", submittedBy: "vera" }] });
  expect((await ask("SearchJobs")).body).toMatchObject({ jobs: [{ user: "vera" }], total: 1 });
  line.close();
});

function callsOf(access: Access): readonly string[] {
  return methods.flatMap(([name]) => (whyNotEnough(access, needOf(name)) === null ? name : []));
}

/** Logs somebody in who may do this. */
async function lineOf(name: string, access: Access): Promise<ReturnType<typeof openDaemonChannel>> {
  await logIn(name, access);
  return openDaemonChannel(mesh.daemons[0]?.address ?? "", await readContext(join(mesh.dir, name)));
}

/** Returns that user's command line. */
async function logIn(name: string, access: Access) {
  const { token } = await mesh.client.setPerson(name, { ...access, login: true });
  const folder = join(mesh.dir, name);
  await promisify(execFile)(process.execPath, [cliProgram, "login", token, "--context-dir", folder]);
  const env = { ...process.env, GPUMESH_AGENT: "off", GPUMESH_CONTEXT: folder };
  return async (...words: readonly string[]) =>
    (await promisify(execFile)(process.execPath, [cliProgram, ...words], { env })).stdout;
}

type Asker = (name: string, request?: object) => Promise<{ readonly code: number; readonly body: unknown }>;

/** Calls the mesh over HTTPS with a token that allows this. */
async function askerOf(tokenName: string, access: Access): Promise<Asker> {
  return askWith(await mesh.client.createApiToken(tokenName, access));
}

function askWith({ url, token }: { readonly url: string; readonly token: string }): Asker {
  const ca = readFileSync(join(mesh.contextDir, "ca.pem"));
  const headers = { authorization: `Bearer ${token}` };
  return (name, body = {}) =>
    new Promise((resolve, reject) => {
      const asked = request(`${url}/gpumesh.v1.Api/${name}`, { method: "POST", ca, headers }, (response) => {
        const { statusCode: code = 0, headers: answered } = response;
        if (answered["content-type"] === "application/json")
          json(response).then((answer) => resolve({ code, body: answer }), reject);
        else {
          resolve({ code, body: null });
          response.destroy();
        }
      });
      asked.on("error", reject).end(JSON.stringify(body));
    });
}

interface Stream {
  once(event: "data", listener: () => void): unknown;
  cancel(): void;
  on(event: "error", listener: (error: ServiceError) => void): Stream;
  on(event: "end", listener: () => void): Stream;
  resume(): void;
  write(message: object): void;
  end(): void;
}
type Call = (...words: readonly unknown[]) => Stream;

function answerOf(
  api: Readonly<Record<string, Call>>,
  name: string,
  message: object,
  { requestStream, responseStream }: Partial<Method> = {},
): Promise<{ readonly code: status; readonly details?: string }> {
  const call = api[name.charAt(0).toLowerCase() + name.slice(1)]?.bind(api);
  const options = { deadline: Date.now() + CALL_MS_MAX };
  return new Promise((resolve, reject) => {
    if (call === undefined) return reject(new Error(`there is no call ${name}`));
    const done = (error: ServiceError | null): void => resolve(error ?? { code: status.OK });
    if (responseStream !== true) return void call(message, options, done);
    const stream = requestStream === true ? call(options) : call(message, options);
    stream.on("error", done).on("end", () => done(null));
    stream.resume();
    // These would stay open until the deadline.
    if (name === "PutTree" || name === "WatchMesh") stream.once("data", () => stream.cancel());
    if (requestStream === true) {
      stream.write({ open: {} });
      stream.end();
    }
  });
}
