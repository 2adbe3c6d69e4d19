import { spawnSync } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { text as textOf } from "node:stream/consumers";
import { afterAll, beforeAll, expect, it } from "vitest";
import { makeInstalledLike } from "../../harness/installed-like.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 2, slots: 2, beforeStart: makeInstalledLike });
});
afterAll(() => mesh?.stop());

/** All files of the mesh that contain the text, in data folders, logs and contexts. */
function filesWith(text: string): readonly string[] {
  const { stdout } = spawnSync("grep", ["-ral", "--", text, mesh.dir], { encoding: "utf8" });
  return stdout.split("\n").filter((line) => line !== "");
}

const tellDigest = 'printf %s "$KEY" | sha256sum';
const digestOf = (text: string): string => createHash("sha256").update(text).digest("hex");

it("a job's secret reaches its ranks, its preparation and the users' commands in it, and is stored nowhere else", async () => {
  const value = `hunter2 $PATH ${randomUUID()}`;
  const go = join(mesh.dir, "go");
  const document = {
    nodeCount: 2,
    secrets: { KEY: null },
    jobPreparation: { commandLine: tellDigest },
    launch: { everyNode: { commandLine: `${tellDigest}; until test -e ${go}; do sleep 0.1; done` } },
  };
  const submitted = await mesh.client.submit(JSON.stringify(document), { secrets: { KEY: value } });
  if (submitted.kind === "faults") throw new Error(JSON.stringify(submitted.faults));
  const { jobId } = submitted;
  // Other nodes get copies of these logs.
  const logs = () => filesWith(digestOf(value)).filter((path) => path.includes("/jobs/"));
  await mesh.until(() => logs().length === 4, "both ranks and preparations to have it");
  expect(filesWith(value)).toEqual([]);
  expect(spawnSync("ps", ["-ewwo", "args"], { encoding: "utf8" }).stdout).not.toContain(value);

  const [first] = mesh.daemons;
  await first?.kill();
  await first?.start();
  let output = "";
  const onOutput = async (_: string, data: Uint8Array): Promise<void> => {
    output += Buffer.from(data).toString();
  };
  await mesh.until(async () => {
    const command = mesh.client.exec(jobId, { commandLine: tellDigest, onOutput });
    return (await command.exit.catch(() => null))?.code === 0;
  }, "the daemon to know the secret again");
  expect(output).toContain(digestOf(value));

  writeFileSync(go, "");
  const job = await mesh.succeeded(jobId);
  expect(job.secrets).toEqual(["KEY"]);
  const answers = [await mesh.client.jobs(), await mesh.client.nodes(), await mesh.client.status()];
  expect(JSON.stringify([job, ...answers])).not.toContain(value);
  expect(filesWith(value)).toEqual([]);
});

it("a secret of the mesh reaches jobs and the set-up tasks of pools, and is stored nowhere else", async () => {
  const [old, value] = [`hunter3 ${randomUUID()}`, `hunter4 ${randomUUID()}`];
  await mesh.client.setSecret("team-key", old);
  const secrets = { KEY: { secret: "team-key" } };
  const document = JSON.stringify({ setupTask: { commandLine: tellDigest, secrets } });
  expect(await mesh.client.setPool("default", document)).toEqual([]);
  await mesh.until(() => filesWith(digestOf(old)).length === 2, "both nodes to be set up with it");
  await mesh.client.setSecret("team-key", value);
  await mesh.until(() => filesWith(digestOf(value)).length === 2, "both nodes to be set up with the new one");
  const job = await mesh.submit({ secrets, customToolkitSettings: { commandLine: tellDigest } });
  await mesh.succeeded(job);
  expect(await mesh.log(job)).toContain(digestOf(value));
  const answers = [await mesh.client.secrets(), await mesh.client.pools(), await mesh.client.job(job)];
  expect(JSON.stringify(answers)).not.toMatch(/hunter/);
  for (const text of [old, value]) expect(filesWith(text)).toEqual([]);
});

it("whoever subscribed is told of events, and the secret in the URL is stored nowhere", async () => {
  const secret = randomUUID();
  const bodies = new Map<string, string>();
  const server = createServer((request, response) => {
    void textOf(request).then((body) => {
      bodies.set(request.url ?? "", body);
      response.end();
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const place = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${secret}`;
  await mesh.client.subscribe("ops", { on: ["job.failed"], way: "webhook", place });
  const job = await mesh.submit({ customToolkitSettings: { commandLine: "exit 7" } });
  await mesh.until(() => bodies.has(`/${secret}`), "the message");
  server.close();
  expect(JSON.parse(bodies.get(`/${secret}`) ?? "")).toMatchObject({
    events: [{ kind: "job.failed", jobId: job }],
  });
  expect(await mesh.client.subscriptions()).toMatchObject([{ name: "ops", failure: "" }]);
  expect(filesWith(secret)).toEqual([]);
});

it("tokens are stored nowhere, whoever shows them", async () => {
  const { token, url } = await mesh.client.createApiToken("nightly", { role: "reader" });
  const login = await mesh.client.setPerson("ada", { login: true });
  const call = (shown: string): string => {
    const header = `Authorization: Bearer ${shown}`;
    const ca = join(mesh.contextDir, "ca.pem");
    const words = ["-sS", "--cacert", ca, "-H", header, "-d", "{}"];
    return spawnSync("curl", [...words, `${url}/gpumesh.v1.Api/GetMesh`], { encoding: "utf8" }).stdout;
  };
  expect(call(token)).toContain(mesh.client.meshId);
  const wrong = `${token.slice(0, -4)}AAAA`;
  expect(call(wrong)).toContain("unauthenticated");
  await mesh.client.audit();
  for (const text of [token, wrong, login.token]) expect(filesWith(text.slice(-20))).toEqual([]);
});

it("the file for support has none of the mesh's secrets, byte by byte", async () => {
  const typed = ["setting", "variable", "command line", "output", "kept", "place"].map(() => randomUUID());
  const [setting = "", variable, line, output, kept = "", place = ""] = typed;
  const document = {
    secrets: { KEY: null },
    environmentVariables: [{ name: "TOKEN", value: variable }],
    customToolkitSettings: { commandLine: `: ${line}; echo ${output}; exit 1` },
  };
  const submitted = await mesh.client.submit(JSON.stringify(document), { secrets: { KEY: setting } });
  if (submitted.kind === "faults") throw new Error(JSON.stringify(submitted.faults));
  await mesh.client.wait(submitted.jobId);
  await mesh.client.setSecret("for-support", kept);
  await mesh.client.subscribe("support", { on: ["node"], way: "command", place: `: ${place}` });
  const { token } = await mesh.client.createApiToken("support", { role: "reader" });
  const joining = await mesh.client.createJoinToken();
  const { stdout: keys } = spawnSync("grep", ["-rhA1", "BEGIN.*PRIVATE KEY", mesh.dir], { encoding: "utf8" });
  const keyLines = keys.split("\n").filter((text) => /^[\w+/=]{32,}$/.test(text));
  expect(keyLines.length).toBeGreaterThan(2);

  const file = join(mesh.dir, "support.tar.gz");
  const data = mesh.daemons[0]?.folder ?? "";
  const words = ["--context", mesh.contextDir, "debug", "bundle", file, "--data", data];
  const program = cliProgram;
  const ran = spawnSync(process.execPath, [program, ...words], { encoding: "utf8" });
  expect(ran).toMatchObject({ status: 0, stderr: "" });
  expect(ran.stdout).toContain("may quote that job's output");
  const bundle = gunzipSync(readFileSync(file));
  for (const part of ["nodes.json", "jobs.json", "daemon.log", "leading in term"])
    expect(bundle.includes(part)).toBe(true);
  const secrets = [...typed, token.slice(-20), joining.token.slice(-20), ...keyLines];
  expect(secrets.filter((secret) => bundle.includes(secret))).toEqual([]);
});
