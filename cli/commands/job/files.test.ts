import {
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmdirSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "../../cli.fixture.ts";
import { deadAddress } from "../../client/test-mesh.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

interface Held {
  readonly node: string;
  readonly path: string;
  readonly content?: string;
  readonly link?: string;
  readonly changedAtMs?: number;
  readonly mode?: number;
}

/** Serves these files, and notes from where each one is read. */
async function serve(held: readonly Held[], breaks = new Map<string, number>()): Promise<readonly string[]> {
  const reads: string[] = [];
  await bench.serve({
    ListJobFiles: (call) => {
      for (const node of new Set(held.map((one) => one.node))) {
        const files = held
          .filter((one) => one.node === node)
          .map(({ path, content = "", link = "", changedAtMs = 1_700_000_000_123, mode }) => ({
            ...(mode !== undefined && { mode }),
            path,
            link,
            size: content.length,
            changedAtMs,
          }));
        call.write({ node, files });
      }
      call.end();
    },
    ReadJobFile: (call) => {
      const { node, path, offset, withDigests } = call.request;
      if (withDigests) return void call.end();
      reads.push(`${node}/${path} from ${offset}`);
      const content = held.find((one) => one.node === node && one.path === path)?.content ?? "";
      const end = breaks.get(path);
      breaks.delete(path);
      if (end !== undefined && end > offset) call.write({ data: Buffer.from(content.slice(offset, end)) });
      if (end !== undefined)
        return void call.emit("error", { code: status.FAILED_PRECONDITION, details: "the disk broke" });
      call.write({ data: Buffer.from(content.slice(offset)) });
      return void call.end();
    },
  });
  return reads;
}

const text = (...path: readonly string[]): string => readFileSync(join(bench.folder, "got", ...path), "utf8");
const get = (...words: readonly string[]) =>
  bench.run(["job", "files", "get", "7", ...words, "--to", join(bench.folder, "got")]);

it("gpumesh job files get gives each node a folder, and each file its own place", async () => {
  await serve([
    { node: "n1", path: "code/logs/own.txt", content: "own" },
    { node: "n1", path: "logs/own.txt", content: "stdout" },
    { node: "n1", path: "code/odd \n\u001b[31m.pt", content: "1" },
    { node: "n1", path: "code/latest.pt", link: "odd \n\u001b[31m.pt" },
    { node: "n2", path: "logs/own.txt", content: "other" },
  ]);
  const { exitCode, stderr } = await get();
  expect([exitCode, stderr]).toEqual([0, expect.stringContaining("5 files (15 bytes) are now in")]);
  expect(text("n1/code/logs/own.txt")).toBe("own");
  expect(text("n1/logs/own.txt")).toBe("stdout");
  expect(text("n2/logs/own.txt")).toBe("other");
  expect(readlinkSync(join(bench.folder, "got/n1/code/latest.pt"))).toBe("odd \n\u001b[31m.pt");
  expect(text("n1/code/latest.pt")).toBe("1");
  expect((await get()).stderr).toContain("0 files (0 bytes) are now in");
});

it("a download that broke off has no file under its final name, and goes on where it stopped", async () => {
  const held = [{ node: "n1", path: "code/model.pt", content: "0123456789" }];
  const reads = await serve(held, new Map([["code/model.pt", 4]]));
  const folder = join(bench.folder, "got");
  expect((await get()).stderr).toContain("code/model.pt on n1: the disk broke");
  expect(readdirSync(folder)).toEqual([expect.stringMatching(/^\..+\.part$/)]);
  expect((await get()).exitCode).toBe(0);
  expect(readdirSync(folder)).toEqual(["model.pt"]);
  expect(text("model.pt")).toBe("0123456789");
  expect(Math.floor(lstatSync(join(folder, "model.pt")).mtimeMs)).toBe(1_700_000_000_123);
  writeFileSync(join(folder, "model.pt"), "changed here");
  const refused = await get();
  expect(refused).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("To replace them: --force") });
  expect((await get("--force")).exitCode).toBe(0);
  expect(text("model.pt")).toBe("0123456789");
  expect(reads).toEqual([0, 4, 0].map((offset) => `n1/code/model.pt from ${offset}`));
});

it("what cannot be had is named, and the rest comes", async () => {
  const held = [
    { node: "n1", path: "work/gone", content: "0123456789" },
    { node: "n1", path: "work/caf\uFFFD", content: "1" },
    { node: "n1", path: "work/outside", link: "/etc/passwd" },
    { node: "n1", path: "work/good", content: "good" },
  ];
  await serve(held, new Map([["work/gone", 4]]));
  const { exitCode, stderr } = await get();
  expect(exitCode).toBe(1);
  expect(stderr).toContain("1 file (");
  expect(stderr).toContain("3 files were not fetched:");
  expect(stderr).toContain("work/gone on n1: the disk broke");
  expect(stderr).toContain("its name is not valid UTF-8");
  expect(stderr).toContain("work/outside on n1: it is a link to /etc/passwd");
  expect(readdirSync(join(bench.folder, "got/work")).filter((name) => !name.endsWith(".part"))).toEqual([
    "good",
  ]);
});

it("gpumesh job files tail prints the last lines, also through a link", async () => {
  const content = Array.from({ length: 30_000 }, (_, line) => `line ${line}\n`).join("");
  await serve([
    { node: "n1", path: "code/runs/7/metrics.csv", content },
    { node: "n1", path: "code/latest.csv", link: "runs/7/metrics.csv" },
  ]);
  expect((await bench.run(["job", "files", "tail", "7", "latest.csv", "-n", "2"])).stdout).toBe(
    "line 29998\nline 29999\n",
  );
  expect((await bench.run(["job", "files", "tail", "7", "metrics.csv", "-n", "40000"])).stdout).toBe(content);
});

it("a link is fetched with its target, and one without a target is an error", async () => {
  await serve([
    { node: "n1", path: "code/step-3/model.pt", content: "weights" },
    { node: "n1", path: "code/latest", link: "step-3" },
    { node: "n1", path: "code/base.pt", link: "uploaded.pt" },
  ]);
  expect([(await get("latest/model.pt")).exitCode, text("latest/model.pt")]).toEqual([0, "weights"]);
  expect((await bench.run(["job", "files", "cat", "7", "latest/model.pt"])).stdout).toBe("weights");
  const dangling = expect.stringMatching(/base.pt (?:is a link to|->) uploaded.pt/) as unknown;
  expect(await get("base.pt")).toMatchObject({ exitCode: 1, stderr: dangling });
  expect(await get()).toMatchObject({ exitCode: 0, stderr: dangling });
});

it("--merge makes one tree, takes the newest version and names each conflict", async () => {
  await serve([
    { node: "n1", path: "code/rank0.pt", content: "0" },
    { node: "n2", path: "code/rank1.pt", content: "1" },
    { node: "n1", path: "code/restored.pt", content: "same" },
    { node: "n2", path: "code/restored.pt", content: "same" },
    { node: "n1", path: "code/last.pt", content: "old", changedAtMs: 1_000 },
    { node: "n2", path: "code/last.pt", content: "new", changedAtMs: 2_000 },
    { node: "n1", path: "code/out", link: "rank0.pt" },
    { node: "n2", path: "code/out/deep/file", content: "deep" },
    { node: "n1", path: "usage/usage.csv", content: "busy" },
    { node: "n2", path: "usage/usage.csv", content: "idle" },
  ]);
  const { exitCode, stderr } = await get("--merge");
  expect(exitCode).toBe(0);
  const paths = ["rank0.pt", "rank1.pt", "restored.pt", "last.pt", "out/deep/file", "usage/n2/usage.csv"];
  expect(paths.map((path) => text(path))).toEqual(["0", "1", "same", "new", "deep", "idle"]);
  expect(stderr.match(/conflict: .*/g)).toEqual([
    "conflict: code/last.pt: kept the newest version, from n2, and skipped the version from n1",
    "conflict: code/out: kept the folder of that name, and skipped the file from n1",
  ]);
});

it("--checkpoint reads every file from the checkpoint that was listed, and keeps its paths", async () => {
  await bench.serve({
    ListJobFiles: (call) => {
      if (call.request.checkpoint)
        call.write({ checkpoint: "1.5", files: [{ path: "code/last.pt", size: 3 }] });
      call.end();
    },
    ReadJobFile: (call) => {
      call.write({ data: Buffer.from(call.request.checkpoint) });
      call.end();
    },
  });
  await get("--checkpoint");
  expect(text("code/last.pt")).toBe("1.5");
});

it("a daemon relays the files of a node that this machine cannot reach", async () => {
  const files = Array.from({ length: 32 }, (_, nth) => ({ path: `code/${nth}`, size: 1 }));
  const address = await deadAddress();
  let grants = 0;
  await bench.serve({
    ListJobFiles: (call) => void call.write({ node: "n1", files }, () => call.end()),
    GrantJobFiles: (call) => void call.write({ node: "n1", address, grant: `${++grants}` }, () => call.end()),
    ReadJobFile: (call) => void call.write({ data: Buffer.from("x") }, () => call.end()),
  });
  expect([(await get()).exitCode, text("31"), grants]).toEqual([0, "x", 2]);
});

it("fetches the other files, and names each one that cannot be written", async () => {
  const long = "x".repeat(300);
  const reads = await serve([
    ...["taken/below", "folder", long, "model.pt"].map((name) => ({
      mode: 0o444,
      node: "n1",
      path: `code/${name}`,
      content: "1",
    })),
    { node: "n1", path: "code/taken/link", link: "below" },
  ]);
  mkdirSync(join(bench.folder, "got/folder"), { recursive: true });
  writeFileSync(join(bench.folder, "got/taken"), "mine");
  const { exitCode, stdout, stderr } = await get("--force", "--output", "json");
  expect(exitCode).toBe(1);
  expect(JSON.parse(stdout)).toEqual([join(bench.folder, "got/model.pt")]);
  for (const name of ["taken/below", "folder", long, "taken/link"])
    expect(stderr).toContain(`code/${name} on n1: cannot write`);
  const names = readdirSync(join(bench.folder, "got")).filter((name) => !name.endsWith(".part"));
  expect(names).toEqual(["folder", "model.pt", "taken"]);
  expect(text("taken")).toBe("mine");

  rmdirSync(join(bench.folder, "got/folder"));
  await get("--force");
  expect(text("folder")).toBe("1");
  expect(reads.filter((read) => read.includes("code/folder"))).toHaveLength(1);
});

it("the files of a job are those of all its components, which have a folder each", async () => {
  await bench.serve({
    ListJobFiles: (call) => {
      const isMain = call.request.jobId === 7;
      const paths = ["code/out/log", isMain ? "code/out/model" : "code/out/score"];
      const files = paths.map((path) => ({ path, size: 1, changedAtMs: 1_000 }));
      call.write({ node: "n1", files, sidecars: isMain ? [{ id: 8, name: "evaluate" }] : [] });
      call.end();
    },
    ReadJobFile: (call) => {
      call.write({ data: Buffer.from(String(call.request.jobId)) });
      call.end();
    },
  });
  expect((await get("out")).exitCode).toBe(0);
  const fetched = ["out/log", "out/model", "+evaluate/out/log", "+evaluate/out/score"];
  expect(fetched.map((path) => text(path))).toEqual(["7", "7", "8", "8"]);
  expect((await bench.run(["job", "files", "7"])).stdout).toMatch(/\+evaluate +n1 .* code\/out\/score/);
  expect((await bench.run(["job", "files", "cat", "7", "log"])).stdout).toBe("7");
  expect((await bench.run(["job", "files", "cat", "7", "score"])).stdout).toBe("8");
});
