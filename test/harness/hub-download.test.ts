import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, assert, beforeAll, beforeEach, expect, it } from "vitest";
import { HubService } from "./hub-service.ts";
import { loadBlake3 } from "../../transfer/digest.ts";
import { BLOCK_BYTES, shownPath } from "../../transfer/manifest.ts";
import { StoredTree } from "../../daemon/artifacts/trees/block-store.ts";
import {
  downloadFromHub,
  type HubDownload,
  type HubOutcome,
} from "../../daemon/artifacts/trees/hub-download.ts";

const weights = randomBytes(3 * BLOCK_BYTES + 5);
const files = { "config.json": "{}", empty: "", "model.safetensors": weights, "ü/a b#?.txt": "text" };
const ALL_BYTES = weights.length + 6;

let hub: HubService;
let endpoint: string;
let store: string;
let repository: ReturnType<HubService["add"]>;
let commit: string;

beforeAll(loadBlake3);
beforeEach(async () => {
  hub = await HubService.start();
  endpoint = hub.url;
  hub.pageSize = 2;
  repository = hub.add("org/model", { access: "gated", readers: ["ann"] });
  commit = repository.commit(files);
  store = mkdtempSync(join(tmpdir(), "gm-hub-"));
});
afterEach(async () => {
  await hub.close();
  rmSync(store, { recursive: true });
});

function download({
  name = "hub.a",
  token = "ann",
  ...options
}: Partial<HubDownload & { name: string; token: string }> = {}) {
  const access = { type: "model", repo: "org/model", revision: commit, endpoint, token } as const;
  const context = { signal: new AbortController().signal, onBytes() {}, socket: undefined };
  const wanted = { access, sameTree: undefined, otherTrees: [], ...options };
  return downloadFromHub(new StoredTree(store, name).create(), wanted, context);
}

/** The files of a download that is done. It becomes a tree of its own, as on a node. */
function read(outcome: HubOutcome, name = "hub.a") {
  assert(outcome.kind === "done", JSON.stringify(outcome));
  const [tree, kept] = [new StoredTree(store, name), new StoredTree(store, outcome.id).create()];
  for (const digest of [outcome.id, ...tree.root(outcome.id).manifest]) kept.adopt(digest);
  const entries = tree.files(outcome.id).map(({ path, blocks }) => {
    const data = Buffer.concat(blocks.map((digest) => tree.read(digest)));
    return [shownPath(path), data.equals(weights) ? "the weights" : data.subarray(0, 20).toString()] as const;
  });
  return Object.fromEntries(entries);
}

const expected = { ...files, "model.safetensors": "the weights" };

it("gets each byte once, in several ranges, and gives the token to the hub alone", async () => {
  expect(read(await download())).toEqual(expected);
  expect(hub.bytesServed).toBe(ALL_BYTES);
  expect(hub.requests.filter(({ server, range }) => server === "cdn" && range)).toHaveLength(4);
  expect(hub.tokensAtCdn).toEqual([]);
});

it("goes on with the next byte after a cut, a failure and an expired link", async () => {
  hub.faults.push(
    { kind: "cut", file: "model.safetensors", at: BLOCK_BYTES + 1_000 },
    { kind: "expired link" },
    { kind: "status", status: 503, url: "config.json" },
    { kind: "status", status: 403, url: "a%20b" },
  );
  expect(read(await download())).toEqual(expected);
  expect(hub.faults).toEqual([]);
  expect(hub.bytesServed).toBeLessThan(ALL_BYTES + BLOCK_BYTES);
});

it("says how long a rate limit lasts, and then needs only the missing files", async () => {
  hub.faults.push({ kind: "rate limit", seconds: 1, url: "a%20b" });
  expect(await download()).toMatchObject({ kind: "outage", waitMs: 2_000 });
  await expect.poll(async () => (await download()).kind, { interval: 300, timeout: 20_000 }).toBe("done");
  expect(read(await download())).toEqual(expected);
  expect(hub.bytesServed).toBe(ALL_BYTES);
});

it.each(["model.safetensors", "config.json"] as const)(
  "fetches %s again after a wrong byte",
  async (file) => {
    hub.faults.push({ kind: "wrong byte", file, at: 1 });
    expect(read(await download())).toEqual(expected);
    expect(hub.bytesServed).toBe(ALL_BYTES + files[file].length);
  },
);

it("refuses a file that is wrong each time", async () => {
  hub.faults.push(
    ...Array.from({ length: 3 }, () => ({ kind: "wrong byte", file: "config.json", at: 1 }) as const),
  );
  expect(await download()).toMatchObject({
    kind: "refused",
    reason: expect.stringContaining("config.json has arrived 3 times"),
  });
});

it("tells a repeated 403 from an outage", async () => {
  hub.faults.push(
    ...Array.from({ length: 3 }, () => ({ kind: "status", status: 403, url: "config.json" }) as const),
  );
  expect(await download()).toMatchObject({ kind: "denied" });
});

it("gets no byte without access", async () => {
  expect(await download({ token: "ben" })).toEqual({
    kind: "refused",
    reason: expect.stringContaining(`accept its licence at ${hub.url}/org/model`),
  });
  expect(hub.bytesServed).toBe(0);
});

it("takes the files that patterns choose", async () => {
  const chosen = await download({ include: ["*.json", "*.txt", "empty"], exclude: ["e*", "c*/"] });
  expect(Object.keys(read(chosen))).toEqual(["config.json", "ü/a b#?.txt"]);
  for (const folder of ["ü/", "ü"])
    expect(Object.keys(read(await download({ include: [folder] })))).toEqual(["ü/a b#?.txt"]);
});

it("needs only the changed files of the next commit, and no hub for files that the node has", async () => {
  const first = await download();
  assert(first.kind === "done");
  read(first);
  commit = repository.commit({ ...files, "config.json": "[1]" });
  const next = await download({ name: "hub.b", otherTrees: [first.id] });
  expect(read(next, "hub.b")).toEqual({ ...expected, "config.json": "[1]" });
  expect(hub.bytesServed).toBe(ALL_BYTES + 3);
  await hub.close();
  expect(await download({ name: "hub.c", sameTree: first.id })).toEqual(first);
  expect(await download({ name: "hub.d" })).toMatchObject({
    kind: "outage",
    reason: expect.stringContaining("cannot reach"),
  });
});
