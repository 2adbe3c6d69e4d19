import { once } from "node:events";
import { request, type IncomingMessage } from "node:http";
import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { ApiHandlers } from "../../../proto/gen/gpumesh/v1/Api.ts";
import { TestBench, type CliRun } from "../../cli.fixture.ts";
import { failure, job } from "../../client/test-mesh.fixture.ts";

const bench = new TestBench();
let run: CliRun;
let link: string;
let cancelled: number[];

const mesh: Partial<ApiHandlers> = {
  GetMesh: (_, done) => done(null, { leader: "gpu-1", gpus: 8 }),
  GetJob: ({ request: { jobId } }, done) =>
    jobId === 7
      ? done(null, job({ name: "train" }))
      : done(failure(status.NOT_FOUND, `there is no job ${jobId}`)),
  CancelJob: ({ request: { jobId } }, done) => {
    cancelled.push(jobId);
    done(null, {});
  },
  ReadLog: (stream) => {
    stream.write({ offset: 5, data: Buffer.from("<b>") });
    stream.end();
  },
};

beforeEach(async () => {
  cancelled = [];
  await bench.begin();
  await bench.serve(mesh);
  run = bench.start(["dashboard"]);
  await expect.poll(() => run.stdout()).toMatch(/\n$/);
  link = run.stdout().trim();
});

afterEach(async () => {
  run.interrupt();
  expect(await run.exitCode).toBe(0);
  await bench.end();
});

it("serves the page with all its modules, and nothing else", async () => {
  const page = await fetch(link);
  expect(page.headers.get("content-security-policy")).toContain("default-src 'none'; script-src 'self'");
  const waiting = [...(await page.text()).matchAll(/(?:src|href)="([\w.-]+)"/g)].map(([, name = ""]) => name);
  const seen = new Set(waiting);
  for (const name of seen) {
    const answer = await fetch(link + name);
    expect([name, answer.status]).toEqual([name, 200]);
    for (const [, next = ""] of (await answer.text()).matchAll(/from "\.\/([\w.-]+)"/g)) seen.add(next);
  }
  expect([...seen]).toEqual(expect.arrayContaining(["page.css", "page.js", "preact.js", "overview.ts"]));
  for (const name of ["tsconfig.json", "..%2fpackage.json", "nothing.js"])
    expect((await fetch(link + name)).status).toBe(404);
});

it("passes the calls of the page to the mesh, with its refusals", async () => {
  expect(await call("GetJob", { jobId: 7 })).toMatchObject({ status: 200, body: { name: "train" } });
  expect(await call("GetJob", { jobId: 8 })).toEqual({
    status: 400,
    body: { code: "not_found", message: "there is no job 8" },
  });
  expect(await call("CancelJob", { jobId: 7, requestId: "request-1" })).toMatchObject({ status: 200 });
  expect(cancelled).toEqual([7]);
  expect(await call("RemoveNode", { node: "gpu-1" })).toMatchObject({ status: 404 });
  expect(await call("GetJob", { job: 7 })).toMatchObject({ status: 400 });
});

it("passes streams as the HTTPS port sends them", async () => {
  const answer = await post("ReadLog", { jobId: 7, command: "task-0", stream: "STDOUT" });
  const text = await answer.text();
  expect(text).toContain(`"data":"${Buffer.from("<b>").toString("base64")}"`);
  expect(text.endsWith("{}")).toBe(true);
});

it("changes no variables of a job, which could run any code", async () => {
  const variables = { set: [{ name: "BASH_ENV", value: "x" }] };
  expect((await post("ChangeJob", { jobId: 7, action: "update", variables })).status).toBe(403);
});

it("answers only those who have the link, and only under the name of this machine", async () => {
  const { origin, pathname } = new URL(link);
  expect((await fetch(origin)).status).toBe(404);
  expect((await fetch(`${origin}/gpumesh.v1.Api/GetMesh`, { method: "POST", body: "{}" })).status).toBe(404);
  const asked = request(origin, { path: pathname, headers: { host: "other.example" } }).end();
  const [answer] = (await once(asked, "response")) as [IncomingMessage];
  answer.resume();
  expect(answer.statusCode).toBe(403);
});

function post(name: string, body: object): Promise<Response> {
  return fetch(`${link}gpumesh.v1.Api/${name}`, { method: "POST", body: JSON.stringify(body) });
}

async function call(
  name: string,
  body: object,
): Promise<{ readonly status: number; readonly body: unknown }> {
  const answer = await post(name, body);
  return { status: answer.status, body: await answer.json() };
}
