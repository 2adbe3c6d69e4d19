import { randomInt } from "node:crypto";
import { text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished } from "vitest";
import type { JobData } from "../../../model/job/job.ts";
import { makeFileTree } from "../../../runtime/file-tree.fixture.ts";
import { serve } from "../../../runtime/http-server.fixture.ts";
import { HubEndpoint, type HubEndpointOptions } from "./hub-endpoint.ts";
import { listPinnedRepos } from "./pinned-repos.ts";

const COMMIT = "c".repeat(40);
const OTHER_COMMIT = "d".repeat(40);

function pin(from: string, commit = COMMIT, more: Partial<JobData> = {}): JobData {
  return { name: "model", from, hub: { endpoint: "", commit, key: commit, files: 2, bytes: 14 }, ...more };
}

/** The hub answers 404, unless a test gives it another answer. */
async function start(
  data: readonly JobData[],
  answer?: Parameters<typeof serve>[0],
  options: Partial<HubEndpointOptions> = {},
) {
  const asked: string[] = [];
  const hub = await serve((request, response) => {
    asked.push(`${request.method} ${request.url}`);
    if (answer) answer(request, response);
    else response.writeHead(404).end();
  });
  const { root } = makeFileTree({
    "model/weights": "0123456789",
    "model/more/a b": "ab",
    beside: "no file of the model",
  });
  const url = `http://127.${randomInt(1, 255)}.${randomInt(1, 255)}.1:61999/secret`;
  const repos = listPinnedRepos({ data }, () => `${root}/model`);
  const endpoint = new HubEndpoint({
    url,
    repos,
    upstream: () => hub.url.origin,
    isOfJob: async () => true,
    ...options,
  });
  onTestFinished(() => endpoint.close());
  await endpoint.listen();
  const ask = (path: string, init: RequestInit = {}) => fetch(url + path, { redirect: "manual", ...init });
  const commitOf = async (revision: string) =>
    (await ask(`/org/model/resolve/${revision}/weights`)).headers.get("x-repo-commit");
  return { hub, asked, url, ask, commitOf };
}

describe("a pinned model", () => {
  it("is served for main, its own revision and its commit, and any other revision is the hub's", async () => {
    const { asked, commitOf } = await start([pin("hf://org/model@refs/pr/1")]);

    for (const revision of ["main", "refs%2Fpr%2F1", COMMIT, "ccccccc"])
      expect(await commitOf(revision)).toBe(COMMIT);
    expect(await commitOf("v2")).toBeNull();
    expect(asked).toEqual(["GET /org/model/resolve/v2/weights"]);
  });

  it("leaves main to another entry that asks for main", async () => {
    const { commitOf } = await start([pin("hf://org/model@v1"), pin("hf://org/model", OTHER_COMMIT)]);

    expect([await commitOf("v1"), await commitOf("main")]).toEqual([COMMIT, OTHER_COMMIT]);
  });

  it("does not cover a longer name or a data set, but another case", async () => {
    const { ask, asked } = await start([pin("hf://org/model"), pin("hf://datasets/org/rows")]);
    const others = [
      "/org/model-2/resolve/main/weights",
      "/api/models/org/model-2",
      "/datasets/org/model/resolve/main/weights",
      "/org/rows/resolve/main/weights",
    ];

    for (const path of [...others, "/Org/Model/resolve/main/weights"]) await ask(path);

    expect(asked).toEqual(others.map((path) => `GET ${path}`));
  });

  it("and a data set of the same name each have their own commit", async () => {
    const data = [pin("hf://org/model"), pin("hf://datasets/org/model@v1", OTHER_COMMIT)];
    const { ask, asked, commitOf } = await start(data);
    const file = await ask("/datasets/org/model/resolve/main/weights");

    expect([await commitOf("main"), file.headers.get("x-repo-commit")]).toEqual([COMMIT, OTHER_COMMIT]);
    expect(await (await ask("/api/datasets/org/model")).json()).toMatchObject({ sha: OTHER_COMMIT });
    expect(asked).toEqual([`GET /api/datasets/org/model/revision/${OTHER_COMMIT}`]);
  });

  it.each([
    ["bytes=2-4", 206, "234"],
    ["bytes=8-", 206, "89\n"],
    ["bytes=-2", 206, "9\n"],
    ["bytes=9-99", 206, "9\n"],
    ["bytes=11-", 416, ""],
    ["bytes=0-1,4-5", 200, "0123456789\n"],
  ])("answers the range %s", async (range, status, body) => {
    const { ask } = await start([pin("hf://org/model")]);
    const reply = await ask("/org/model/resolve/main/weights", { headers: { range } });

    expect([reply.status, await reply.text()]).toEqual([status, body]);
  });

  it("lists its folders and files", async () => {
    const { ask } = await start([pin("hf://org/model")]);
    const list = async (call: string, init?: RequestInit) =>
      ((await (await ask(`/api/models/org/model/${call}`, init)).json()) as { path: string }[]).map(
        ({ path }) => path,
      );

    expect(await list("tree/main")).toEqual(["more", "weights"]);
    expect(await list("tree/main?recursive=True")).toEqual(["more", "more/a b", "weights"]);
    expect(await list("tree/main/more")).toEqual(["more/a b"]);
    expect(await list("paths-info/main", { method: "POST", body: "paths=more%2Fa+b&paths=absent" })).toEqual([
      "more/a b",
    ]);
  });

  it.each(["absent", "more", "..%2Fbeside"])("has no file %s", async (path) => {
    const { ask } = await start([pin("hf://org/model")]);
    const { status, headers } = await ask(`/org/model/resolve/main/${path}`);

    expect([status, headers.get("x-error-code"), headers.get("x-repo-commit")]).toEqual([
      404,
      "EntryNotFound",
      COMMIT,
    ]);
  });

  it("does not say that the commit lacks a file which patterns may have left out", async () => {
    const { ask } = await start([pin("hf://org/model", COMMIT, { exclude: ["*.bin"] })]);
    const reply = await ask("/org/model/resolve/main/%E6%A8%A1%0A.bin", { method: "HEAD" });

    expect([reply.status, reply.headers.get("x-repo-commit")]).toEqual([404, null]);
    expect(reply.headers.get("x-error-message")).toContain("patterns");
  });

  it("has the hub's tags, for which the node asks once, and needs none", async () => {
    const tagged = await start([pin("hf://org/model")], (_, response) =>
      response.end('{"tags": ["a"], "siblings": []}'),
    );
    const untagged = await start([pin("hf://org/model")]);
    const siblings = [{ rfilename: "more/a b" }, { rfilename: "weights" }];

    for (const call of ["", "/revision/main"])
      expect(await (await tagged.ask(`/api/models/org/model${call}`)).json()).toMatchObject({
        sha: COMMIT,
        tags: ["a"],
        siblings,
      });
    expect(tagged.asked).toEqual([`GET /api/models/org/model/revision/${COMMIT}`]);
    expect(await (await untagged.ask("/api/models/org/model")).json()).toMatchObject({
      id: "org/model",
      sha: COMMIT,
      siblings,
    });
  });
});

describe("any other request", () => {
  it("reaches the hub with its token and body", async () => {
    const { ask } = await start([pin("hf://org/model")], (request, response) => {
      void text(request).then((body) =>
        response.writeHead(201).end(`${request.url} ${request.headers.authorization} ${body}`),
      );
    });
    const reply = await ask("/api/models/org/model/commit/main?a=b", {
      method: "POST",
      body: "files",
      headers: { authorization: "Bearer own" },
    });

    expect([reply.status, await reply.text()]).toEqual([
      201,
      "/api/models/org/model/commit/main?a=b Bearer own files",
    ]);
  });

  it("gets links to the hub as links to the node, and those to other hosts as they are", async () => {
    const { ask, url } = await start([pin("hf://org/model")], ({ headers }, response) => {
      const link = `<http://${headers.host}/next?cursor=2>; rel="next", <http://127.0.0.3/cdn>; rel="other"`;
      response.writeHead(307, { location: "/org/model/resolve/main/weights", link }).end();
    });
    const { headers } = await ask("/old-name/resolve/main/weights");

    expect(headers.get("location")).toBe("/secret/org/model/resolve/main/weights");
    expect(headers.get("link")).toBe(
      `<${url}/next?cursor=2>; rel="next", <http://127.0.0.3/cdn>; rel="other"`,
    );
  });

  it("fails with the reason if the hub cannot be reached", async () => {
    const { ask, hub } = await start([pin("hf://org/model")]);
    hub.server.close();
    const reply = await ask("/api/models/org/other");

    expect(reply.status).toBe(502);
    expect(await reply.text()).toContain(`cannot reach ${hub.url.host}`);
  });
});

it("serves nothing without the secret, or to a process of another user", async () => {
  const own = await start([pin("hf://org/model")]);
  const foreign = await start([pin("hf://org/model")], undefined, { isOfJob: async () => false });

  for (const path of ["/org/model/resolve/main/weights", "/api/models/org/other"]) {
    expect((await fetch(own.url.replace("secret", "secreT") + path)).status).toBe(403);
    expect((await foreign.ask(path)).status).toBe(403);
  }
  expect([...own.asked, ...foreign.asked]).toEqual([]);
});
