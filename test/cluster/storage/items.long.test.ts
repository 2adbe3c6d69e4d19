import { createHash, hash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { Mesh, StoredContent } from "../../../cli/client/client.ts";
import { storeItems } from "../../../cli/commands/map/store-items.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const SIZES = { a: 10, b: 9_000_000, c: 0, d: 6_000_000 };
const NAMES = Object.keys(SIZES);
const BATCH = 2;
const sums: string[] = [];

let mesh: TestMesh;
let folder: string;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 3, slots: 2, pool: (number) => `n${number}` });
  folder = join(mesh.dir, "items");
  mkdirSync(folder);
  for (const [name, outputLength] of Object.entries(SIZES)) {
    const bytes = createHash("shake128", { outputLength }).update(name).digest();
    writeFileSync(join(folder, name), bytes);
    sums.push(`${hash("sha256", bytes)}  ${name}\n`);
  }
});
afterAll(() => mesh?.stop());

function store(names: readonly string[], calls: Partial<Mesh> = {}) {
  const stream = new PassThrough();
  const cli = {
    stdin: stream,
    stdout: stream,
    stderr: stream,
    cwd: folder,
    environment: {},
    onInterrupt: () => () => undefined,
  };
  return storeItems(cli, { ...mesh.client, ...calls }, names, BATCH, folder);
}

/** On the node that has no copy. Returns the id of the array. */
async function submit(content: StoredContent) {
  const pool = mesh.daemons.find(({ name }) => !content.nodes.includes(name))?.name;
  const job = { name: "sums", pool, slotsPerNode: 1, command: 'sha256sum "$@"' };
  const items = { content, count: NAMES.length, batch: BATCH, maxFailures: 0, prefix: "" };
  const submitted = await mesh.client.submit(JSON.stringify(job), { items, array: "batches" });
  if (submitted.kind === "faults") throw new Error(JSON.stringify(submitted.faults));
  return submitted.jobId;
}

it.each([
  ["a tree", true],
  ["chunks", false],
])("each task gets its batch of items that are stored as %s", async (_, isTree) => {
  const inChunks: Mesh["putContent"] = (open) => mesh.client.putContent(open);
  const content = await store(NAMES, isTree ? {} : { putItems: inChunks as Mesh["putItems"] });
  expect(content.tree === true).toBe(isTree);
  const array = await submit(content);
  await mesh.succeeded(array);
  const { jobs } = await mesh.client.jobs({ array });
  const logs = await Promise.all(jobs.map(({ id }) => mesh.log(id)));
  expect(new Set(logs)).toEqual(new Set([sums.slice(0, BATCH).join(""), sums.slice(BATCH).join("")]));
});

it("does not send all later items again when the first is left out", async () => {
  await store(NAMES);
  let sent = Infinity;
  const { bytes } = await store(NAMES.slice(1), {
    putItems: (open) => mesh.client.putItems(open, ({ sentBytes }) => void (sent = sentBytes)),
  });
  expect(sent).toBeLessThan(bytes / 2);
});

it("blames an unreadable item, and not the node", async () => {
  await expect(store(["."])).rejects.toThrow(/^\. cannot be read: /);
});

it("takes no private environment for items", async () => {
  const array = await submit(
    await mesh.client.putTree(folder, [{ type: "file", path: "a" }], { isPrivate: true }),
  );
  const reasons = async () => {
    const { jobs } = await mesh.client.jobs({ array });
    const tasks = await Promise.all(jobs.map(({ id }) => mesh.client.job(id)));
    return tasks.map(({ attempts }) => attempts[0]?.reason).join();
  };
  await expect.poll(reasons, { timeout: 60_000 }).toContain("a user's private environment");
  await mesh.client.cancel(array);
});
