import { randomBytes } from "node:crypto";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { loadBlake3 } from "../../../transfer/digest.ts";
import { BLOCK_BYTES, storedPath } from "../../../transfer/manifest.ts";
import { StoredTree } from "../trees/block-store.ts";
import { TreeBuilder } from "../trees/tree-builder.ts";
import { TreeFiles } from "../trees/tree-files.ts";
import { copyJobFolder } from "./copy-job-folder.ts";
import { serveTreeFiles } from "./tree-services.ts";

const VALUE = "made-up-1234567890";
const WEIGHTS = randomBytes(BLOCK_BYTES + 5);

type Files = Readonly<Record<string, string | Buffer>>;

beforeAll(loadBlake3);

/** Copies `out` of some nodes' files, which are trees in the same store. */
async function copy(nodes: readonly Files[], credentials: readonly string[] = [], mark?: string) {
  const store = mkdtempSync(join(tmpdir(), "gm-"));
  onTestFinished(() => rmSync(store, { recursive: true }));
  const open = (id: string): TreeFiles => {
    const tree = new StoredTree(store, id).create();
    for (const digest of readdirSync(join(store, "blocks"))) tree.adopt(digest);
    return new TreeFiles(store, id);
  };
  const read: string[] = [];
  const parts = [];
  for (const [nth, files] of nodes.entries()) {
    const builder = new TreeBuilder(new StoredTree(store, `source.${nth}`).create());
    for (const [path, content] of Object.entries(files)) {
      const data = Buffer.from(content);
      const file = { path: storedPath(path), size: data.length, changedAtMs: nth, link: "", mode: 0o644 };
      await builder.addFile(file, ReadableStream.from([data]));
    }
    const service = serveTreeFiles(open(await builder.end({})));
    const request = async (head: Parameters<typeof service>[0]): Promise<Buffer> => {
      if (head.verb === "read") read.push(head.path);
      return (await service(head, Buffer.alloc(0))) ?? Buffer.alloc(0);
    };
    parts.push({ job: 12, node: `dev${nth}`, prefix: "", stream: { request } });
  }
  const tree = new StoredTree(store, "copy.1").create();
  const progress = { onSize: () => undefined, onBytes: () => undefined };
  const outcome = await copyJobFolder(
    tree,
    parts,
    { paths: ["out"], mark, values: { credentials, others: [] } },
    progress,
  );
  if (outcome.kind !== "stored") return { outcome };
  const copied = open(outcome.id);
  const files = copied.list(0).map(({ path }) => {
    const pieces = [0, BLOCK_BYTES].map((at) => copied.read(storedPath(path), at, BLOCK_BYTES).data);
    return [path, Buffer.concat(pieces).toString("latin1")] as const;
  });
  const blocks = Buffer.concat([...tree.fileBlocks(outcome.id)].map((digest) => tree.read(digest)));
  return { outcome, read, blocks, files: Object.fromEntries(files) };
}

it("reads no large file whose blocks are here, and takes no byte from outside the folder", async () => {
  const { outcome, read, blocks, files } = await copy([
    { key: VALUE, "out/a": "1", "out/empty": "", "out/model.pt": WEIGHTS, "out/ü/b": "22", "out/ü/c": "3" },
  ]);
  expect(outcome).toMatchObject({ files: 5, bytes: WEIGHTS.length + 4 });
  expect(files).toEqual({
    a: "1",
    empty: "",
    "model.pt": WEIGHTS.toString("latin1"),
    "ü/b": "22",
    "ü/c": "3",
  });
  expect(read).not.toContain("out/model.pt");
  expect(blocks?.includes(VALUE)).toBe(false);
});

it("masks a secret in a log, and refuses one in weights, also across two blocks", async () => {
  const split = Buffer.concat([Buffer.alloc(BLOCK_BYTES - 3), Buffer.from(VALUE)]);
  const { files } = await copy([{ "out/train.log": split, key: VALUE }], [VALUE]);
  expect(files?.["train.log"]?.slice(BLOCK_BYTES - 4)).toBe(`\0${"*".repeat(VALUE.length)}`);
  expect(await copy([{ "out/model.pt": split }], [VALUE])).toEqual({
    outcome: { kind: "secret", path: "model.pt" },
  });
});

it("merges the shards and logs of several nodes, and refuses two versions of one save", async () => {
  const node = (rank: string): Files => ({
    "out/config": "same",
    [`out/${rank}.pt`]: rank,
    "out/a.log": rank,
  });
  const { files } = await copy([node("0"), node("1")]);
  expect(files).toEqual({ config: "same", "0.pt": "0", "1.pt": "1", "a.log": "1", "a.dev0.log": "0" });
  await expect(copy([{ "out/w.pt": "0" }, { "out/w.pt": "1" }])).rejects.toThrow(
    "different versions of w.pt",
  );
});

it("refuses a file that is newer than a named mark in another folder", async () => {
  const [marked, best] = [{ "step-2/state.json": "" }, { "out/shard": "1" }];
  expect((await copy([marked, best], [], "step-2/state.json")).outcome).toEqual({
    kind: "unmarked",
    path: "shard",
  });
  expect((await copy([best, marked], [], "step-2/state.json")).files).toEqual({ shard: "1" });
});
