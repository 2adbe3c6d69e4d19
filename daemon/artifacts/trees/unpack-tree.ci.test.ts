import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { HANG_MS } from "../../../runtime/testing/hang.ts";
import { hasDigest } from "../../../transfer/digest.ts";
import { BLOCK_BYTES } from "../../../transfer/manifest.ts";
import type { Request, TransferStream } from "../../../transfer/stream.ts";
import { uploadTree } from "../../../transfer/upload-tree.ts";
import { fetchTree } from "../streams/fetch-tree.ts";
import { fillFiles } from "../streams/fill-files.ts";
import type { Service } from "../streams/grants.ts";
import { serveBlocks, Upload } from "../streams/tree-services.ts";
import { StoredTree } from "./block-store.ts";
import { PLACED, PlannedFolder } from "./placed-blocks.ts";
import { beginUnpack, type Unpack } from "./unpack-tree.ts";
import { verifyUnpacked } from "./verify-unpacked.ts";

const SIZES = { large: BLOCK_BYTES + 9, "lib/a": 10, "lib/b": 20, medium: 300_000 };
const NAMES = [...Object.keys(SIZES), "twin"];
const ignore = () => undefined;
let root: string;
let store: string;

const sh = (script: string) => execFileSync("sh", ["-ec", script], { cwd: root, encoding: "utf8" });
const streamTo = (service: Service) =>
  ({
    node: "n1",
    request: async (request: Request, data: Buffer) => service(request, data),
  }) as TransferStream;
const holder = () => [streamTo(serveBlocks(new StoredTree(join(root, "holder"), "upload"), () => false))];
const inode = ({ folder }: Unpack, name: string) => fs.statSync(join(folder, name)).ino;
const shared = (one: Unpack, other: Unpack) =>
  NAMES.filter((name) => inode(one, name) === inode(other, name));
const verify = (version: Unpack) => verifyUnpacked(store, version, AbortSignal.timeout(HANG_MS));

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), "unpack-"));
  store = join(root, "store");
  sh("mkdir -p from/lib");
  for (const [name, size] of Object.entries(SIZES))
    fs.writeFileSync(join(root, "from", name), randomBytes(size));
  sh("cp from/medium from/twin; touch -d @1000 from/* from/lib/*");
});
afterEach(() => void sh(`chmod -R u+w .; rm -r ${root}`));

/** Keeps the size, mode and time. */
function flip(path: string) {
  const data = fs.readFileSync(path);
  data[0]! ^= 1;
  const { mode } = fs.statSync(path);
  fs.chmodSync(path, 0o600);
  fs.writeFileSync(path, data);
  fs.chmodSync(path, mode);
  fs.utimesSync(path, 1_000, 1_000);
}

async function put({
  owner = undefined as string | undefined,
  below = "",
  mayLink = true,
} = {}): Promise<Unpack> {
  const upload = new Upload(join(root, "holder"), "upload");
  const files = NAMES.map((path) => ({ type: "file" as const, path }));
  await uploadTree(streamTo(upload.service), join(root, "from"), files, { onStored: ignore });
  const { id } = await upload.complete({ owner });
  await fetchTree(new StoredTree(store, id).create(), { id, manifestOnly: true }, holder(), ignore);
  return { id, owner, mayLink, folder: join(root, "sets", below, id), name: id + PLACED };
}

async function unpack(version: Unpack) {
  const end = await beginUnpack(store, version);
  await fillFiles(new PlannedFolder(store, version.name), version, holder(), ignore);
  await end?.();
  expect(sh(`diff -r from ${version.folder} || true`)).toBe("");
  return version;
}

it.for([
  ["lib/a", () => sh("echo >>from/lib/a")],
  ["lib/b", () => flip(join(root, "from/lib/b"))],
  ["large", () => flip(join(root, "from/large"))],
  ["medium", () => sh("chmod +x from/medium")],
  ["twin", () => sh("touch from/twin")],
] as const)("a version shares all files but the changed %s", async ([changed, edit]) => {
  const first = await unpack(await put());
  edit();
  expect(shared(first, await unpack(await put()))).toEqual(NAMES.filter((name) => name !== changed));
  expect(await verify(first)).toBe(true);
});

it.for([{ owner: "ada" }, { below: "private" }, { mayLink: false }])(
  "shares none with %o",
  async (options) => {
    const first = await unpack(await put());
    sh("echo >>from/lib/a");
    expect(shared(first, await unpack(await put(options)))).toEqual([]);
  },
);

it.for([0, 2])("after %i interruptions, passes all blocks on without their first version", async (count) => {
  const first = await unpack(await put());
  sh("echo >>from/lib/a");
  const next = await put();
  for (let nth = 0; nth < count; nth++) await beginUnpack(store, next);
  expect(sh(`find ${first.folder} -perm /222`)).toBe("");
  expect(shared(first, await unpack(next))).toHaveLength(4);
  sh(`chmod -R u+w ${first.folder}; rm -r ${first.folder} store/trees/${first.id}*`);
  const upstream = streamTo(serveBlocks(new StoredTree(store, next.name), () => false));
  for (const digest of new StoredTree(store, next.id).fileBlocks(next.id))
    expect(hasDigest(await upstream.request({ verb: "await", digest }), digest)).toBe(true);
});

it.for(["large", "lib/b", "twin"])("damage in %s is not inherited, and is repaired", async (name) => {
  const first = await unpack(await put());
  flip(join(first.folder, name));
  sh("touch from/lib/a");
  await unpack(await put());
  expect(await verify(first)).toBe(false);
  await unpack(first);
  expect(await beginUnpack(store, first)).toBeNull();
  expect(sh(`find ${first.folder} -perm /222`)).toBe("");
});

it("completes a small file that an interrupted process has left half written", async () => {
  const version = await put();
  await beginUnpack(store, version);
  sh(`printf half >${version.folder}.new/lib/b`);
  await unpack(version);
  expect(sh(`find ${version.folder} -type f -printf '%m %Ts\\n' | sort -u`)).toBe("444 1000\n");
});

it.for([
  ["below it", [{ path: "way/file" }], "parent is not a folder"],
  ["of the same name", [{ path: "other" }, { path: "way" }], "ELOOP"],
] as const)("writes through no link for a file %s", async ([, files, refusal]) => {
  const tree = new StoredTree(store, "made").create();
  const content = { kind: "file", mode: 0o644, mtimeMs: 0, size: 1, blocks: [tree.write(Buffer.from("x"))] };
  const link = { path: "way", kind: "link", target: join(root, "outside") };
  const id = tree.writeManifest([link, ...files.map(({ path }) => ({ path, ...content }))]);
  await fetchTree(new StoredTree(store, id).create(), { id }, [], ignore);
  const version = { id, owner: undefined, folder: join(root, "sets", id), name: id + PLACED };
  await expect(unpack(version)).rejects.toThrow(refusal);
  expect(fs.existsSync(link.target)).toBe(false);
});

it("refuses a tree with more files than the disk has inodes, before it writes them", async () => {
  const version = await put();
  const disk = Object.assign(fs.statfsSync(root), { files: 100, ffree: 3 });
  vi.spyOn(fs, "statfsSync").mockReturnValue(disk);
  syncBuiltinESMExports();
  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });
  await expect(beginUnpack(store, version)).rejects.toThrow(
    "4 new files, but the disk has only 3 free inodes",
  );
});
