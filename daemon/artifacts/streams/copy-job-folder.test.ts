import { randomBytes } from "node:crypto";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { loadBlake3 } from "../../../transfer/digest.ts";
import { BLOCK_BYTES, storedPath } from "../../../transfer/manifest.ts";
import { StoredTree } from "../trees/block-store.ts";
import { TreeBuilder } from "../trees/tree-builder.ts";
import { TreeFiles } from "../trees/tree-files.ts";
import { jobId, nodeId } from "../../../model/ids.ts";
import type { InheritedFiles } from "../../../model/data/inherited-files.ts";
import { copyJobFolder, type WantedFolder } from "./copy-job-folder.ts";
import { serveTreeFiles } from "./tree-services.ts";

const VALUE = "made-up-1234567890";
const WEIGHTS = randomBytes(BLOCK_BYTES + 5);

type Files = Readonly<Record<string, string | Buffer>>;

beforeAll(loadBlake3);

/** Copies `out` of some nodes' files, which are trees in the same store. */
async function copy(
  nodes: readonly Files[],
  credentials: readonly string[] = [],
  {
    earlier = [],
    uploads,
    ...wanted
  }: Partial<WantedFolder> & { earlier?: readonly Files[]; uploads?: readonly string[] | undefined } = {},
) {
  const store = mkdtempSync(join(tmpdir(), "gm-"));
  onTestFinished(() => rmSync(store, { recursive: true }));
  const open = (id: string): TreeFiles => {
    const tree = new StoredTree(store, id).create();
    for (const digest of readdirSync(join(store, "blocks"))) tree.adopt(digest);
    return new TreeFiles(store, id);
  };
  const read: string[] = [];
  const parts = [];
  for (const [nth, files] of [...earlier, ...nodes].entries()) {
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
  const inputs = parts.splice(0, earlier.length);
  const uploadList = uploads && join(store, "uploads");
  if (uploadList) writeFileSync(uploadList, uploads.map((path) => `=${path}\t1 500\0`).join(""));
  const outcome = await copyJobFolder(
    tree,
    parts,
    { paths: ["out"], values: { credentials, others: [] }, uploadList, ...wanted },
    progress,
    ({ job }) => inputs[job - 1]?.stream ?? null,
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
  expect((await copy([marked, best], [], { mark: "step-2/state.json" })).outcome).toEqual({
    kind: "unmarked",
    path: "shard",
  });
  expect((await copy([best, marked], [], { mark: "step-2/state.json" })).files).toEqual({ shard: "1" });
});

it("leaves out the save that was begun after a named mark, and keeps older saves and later logs", async () => {
  const saves = [{ "out/step-1/w": "1" }, { "out/step-2/done": "" }, { "out/step-3/w": "3", "out/log": "x" }];
  const { files } = await copy(saves, [], { innerMark: "out/step-2/done" });
  expect(files).toEqual({ "step-1/w": "1", "step-2/done": "", log: "x" });
});

it.each([
  [{ "code/out/shard0.pt": "" }, { kind: "unsaved", path: "out/shard0.pt" }],
  [{ "code/out/train.log": "", "code/out/sample.png": "", "code/model.pt": "" }, { kind: "stored" }],
])("a wider folder is refused only for a save after the last declared one: %j", async (later, outcome) => {
  const wanted = { paths: ["code"], unsavedFolder: "code/out", savedAtMs: 0 };
  expect((await copy([{ "code/out/shard1.pt": "" }, later], [], wanted)).outcome).toMatchObject(outcome);
});

describe("a named folder", () => {
  type Input = InheritedFiles["inputs"][number];
  const inCode = (files: Files): Files =>
    Object.fromEntries(Object.entries(files).map(([path, text]) => [`code/${path}`, text]));
  const partOf = (job: number) => ({ job: jobId(job), attempt: 1, node: nodeId("n1"), holders: [] });
  const NONE = { count: 0, paths: [] };

  /** The job has `own` as its results, after one job for each of `earlier`. */
  function copyFolder(
    folder: string,
    own: Files,
    earlier: readonly Files[],
    {
      input,
      uploads,
      ...facts
    }: Partial<InheritedFiles> & { input?: Partial<Input>; uploads?: string[] } = {},
  ) {
    const inputs = earlier.map((_, nth) => ({
      job: jobId(nth + 1),
      parts: [partOf(nth + 1)],
      isInherited: true as const,
      numbersTables: true as const,
      ...input,
    }));
    return copy([inCode(own)], [], {
      paths: [`code/${folder}`, folder],
      namedFolder: folder,
      inherited: { inputs, sentApart: [], mayHaveEdits: false, ...facts },
      earlier: earlier.map(inCode),
      uploads,
    });
  }

  it("has the inherited files that the job has neither replaced nor removed", async () => {
    const earlier = [
      { "data/a": "1", "data/b": "1", "data/c": "1", "data/d": "1", other: "1" },
      { "data/b": "2", "data/e": "2", ".gpumesh-tree": "f./data/c\0" },
    ];
    const { files } = await copyFolder("data", { "data/e": "3", ".gpumesh-tree": "f./data/d\0" }, earlier);
    expect(files).toEqual({ a: "1", b: "2", e: "3" });
  });

  it("has the tables of all tasks, and tensors that a job has prepared", async () => {
    const tasks = [{ "data/r.csv": "a" }, { "data/r.csv": "b", "data/train.pt": "t" }];
    const parts = [1, 2].map((job, index) => ({ ...partOf(job), index }));
    const inputs = [{ job: jobId(9), parts, numbersTables: true as const }];
    const { files } = await copyFolder("data", { "data/val.txt": "v" }, tasks, { inputs });
    expect(files).toEqual({ "r.000000.csv": "a", "r.000001.csv": "b", "train.pt": "t", "val.txt": "v" });
  });

  it("has one version of a table whose rows the tasks have shuffled", async () => {
    const tasks = [{ "data/r.csv": "a\nb\n" }, { "data/r.csv": "b\na\n" }];
    const parts = [1, 2].map((job, index) => ({ ...partOf(job), index }));
    const inputs = [{ job: jobId(9), parts, numbersTables: true as const }];
    expect((await copyFolder("data", {}, tasks, { inputs })).files).toEqual({ "r.csv": "b\na\n" });
  });

  it("gains no upload, and names those that the job has left unchanged there", async () => {
    const uploads = ["data/.env", "data/toy.pt", "data/changed", "data/deleted", "train.py"];
    const own = { "data/changed": "2", ".gpumesh-tree": "f./data/deleted\0" };
    const { files, outcome } = await copyFolder("data", own, [], { uploads });
    expect(files).toEqual({ changed: "2" });
    expect(outcome).toHaveProperty("omissions.uploads", { count: 2, paths: ["data/.env", "data/toy.pt"] });
  });

  it("has no inherited file that the user's edit has replaced, and is refused if that is unknown", async () => {
    const input = { hasOlderUpload: true, uploadedAt: 0, editedUntil: 900_000 } as const;
    const copyEdited = (facts: object) =>
      copyFolder("data", { "data/b": "2" }, [{ "data/a": "old" }], { input, ...facts });
    const edited = await copyEdited({ uploads: ["data/a"], mayHaveEdits: true });
    expect(edited).toMatchObject({ outcome: { omissions: { uploads: { paths: ["data/a"] } } } });
    expect(edited.files).toEqual({ b: "2" });
    expect((await copyEdited({ mayHaveEdits: true })).outcome).toEqual({ kind: "lacking", job: 1 });
    expect((await copyEdited({})).files).toEqual({ a: "old", b: "2" });
  });

  it.each([
    ["the job's checkpoint directory", { "runs/out/x": "2" }, { directory: "runs/out" }],
    [
      "a folder in which both have saved",
      { "runs/out/step-1.pt": "2" },
      { input: { directory: "runs/out" } },
    ],
    ["a stage without a checkpoint directory", { "runs/out/step-1.pt": "2" }, {}],
    ["a job that has failed", {}, { input: { directory: "runs/out", hasFailed: true } }],
  ] as const)("gains no inherited save of %s, and names it", async (_, own, facts) => {
    const { files, outcome } = await copyFolder(
      "runs",
      own,
      [{ "runs/out/step-3.pt": "1", "runs/a": "1" }],
      facts,
    );
    expect(Object.keys(files ?? {})).toEqual([
      "a",
      ...Object.keys(own).map((path) => path.slice("runs/".length)),
    ]);
    expect(outcome).toHaveProperty("omissions.saves", { count: 1, paths: ["runs/out/step-3.pt"] });
  });

  it("has the model that an evaluation has inherited", async () => {
    const facts = { input: { directory: "out" }, uploads: [] };
    const { files, outcome } = await copyFolder(
      "out",
      { "out/score": "2" },
      [{ "out/model.pt": "1" }],
      facts,
    );
    expect(files).toEqual({ "model.pt": "1", score: "2" });
    expect(outcome).toMatchObject({ omissions: { uploads: NONE, saves: NONE } });
  });

  it("counts its inherited files only if they are mixed with the job's own", async () => {
    const earlier = [{ "data/a": "1", "data/b": "1" }, { other: "2" }, { "data/c": "3" }];
    const mixed = await copyFolder("data", { "data/b": "4" }, earlier);
    expect(mixed.outcome).toHaveProperty("omissions.mixedIn", { count: 2, jobs: [1, 3] });
    expect((await copyFolder("data", { other: "4" }, earlier)).outcome).not.toHaveProperty(
      "omissions.mixedIn",
    );
    expect((await copyFolder("data", { "data/b": "4" }, [])).outcome).not.toHaveProperty("omissions.mixedIn");
  });

  it("is refused if inherited files are gone, unless it is a file of the job, or the job could do without", async () => {
    const gone = (part = {}) => ({ inputs: [{ job: jobId(7), parts: [{ ...partOf(7), ...part }] }] });
    const own = { "data/a": "2" };
    expect((await copyFolder("data", own, [], gone())).outcome).toEqual({ kind: "lacking", job: 7 });
    expect((await copyFolder("data/a", own, [], gone())).files).toEqual({ a: "2" });
    const { outcome } = await copyFolder("data", own, [], gone({ isOptional: true }));
    expect(outcome).toMatchObject({ files: 1, omissions: { lackingJob: 7 } });
  });
});
