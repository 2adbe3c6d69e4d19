import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { TestBench } from "../../cli.fixture.ts";
import type { Cli } from "../../cli.ts";
import type { Mesh } from "../../client/client.ts";
import { job } from "../../client/test-mesh.fixture.ts";
import { checkDownload, downloadResults } from "./download.ts";

/** Downloads from jobs 1, 2, ..., which have these files, each as `NODE:PATH`. */
async function download(paths: readonly string[], ...jobs: readonly (readonly string[])[]) {
  const downloadTo = mkdtempSync(join(tmpdir(), "gm-download-"));
  onTestFinished(() => rmSync(downloadTo, { recursive: true }));
  let said = "";
  const cli = { environment: {}, stderr: { write: (text: string) => (said += text) } } as unknown as Cli;
  const mesh = {
    jobFiles: async (id: number) => ({
      faults: [],
      files: jobs[id - 1]
        ?.map((one) => one.split(":"))
        .map(([node, path]) => ({ node, path, size: 0, changedAtMs: 1_000, link: "" })),
    }),
  } as unknown as Mesh;
  const ids = jobs.map((_, nth) => nth + 1);
  const exitCode = await downloadResults(cli, mesh, ids, { download: paths, downloadTo }, 0);
  const files = readdirSync(downloadTo, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(downloadTo, join(parentPath, name)));
  return { exitCode, said, files: files.toSorted() };
}

it("fails if one of several jobs lacks a path, and names that job", async () => {
  const { exitCode, said, files } = await download(["m.txt"], ["a:code/m.txt"], ["a:code/other"]);
  expect([exitCode, files]).toEqual([1, ["job-1/m.txt"]]);
  expect(said).toContain("m.txt: 1 file");
  expect(said).toContain("job 2 has no file m.txt");
});

it.each([
  [["./ckpt/"], 0, ["ckpt/a"]],
  [["ckpt", "logs"], 0, ["ckpt/a", "logs/l"]],
  [["ckpt", "*.pt"], 0, ["a/rank.pt", "b/rank.pt", "ckpt/a"]],
  [["ckpt", "stdout.txt"], 1, ["ckpt/a"]],
  [["work"], 1, []],
])("%j are paths in the working directory, each with a place of its own", async (paths, exitCode, files) => {
  const own = ["a:code/ckpt/a", "a:code/old/ckpt/a", "a:code/logs/l", "a:code/rank.pt", "b:code/rank.pt"];
  const all = [...own, "a:logs/stdout.txt", "a:work/x"];
  expect(await download(paths, all)).toMatchObject({ exitCode, files });
});

it("a dot is the whole working directory", async () => {
  expect(await download(["."], ["a:code/x", "a:logs/stdout.txt"])).toMatchObject({ files: ["x"] });
});

it.each(["/data/ckpt", "a/../../ckpt"])("%s is refused before the job runs", (path) => {
  expect(() => checkDownload({} as Cli, { download: [path] }, null)).toThrow("working directory");
});

describe("a job with a working directory of its own", () => {
  const bench = new TestBench();
  let submits = 0;
  beforeEach(async () => {
    await bench.begin();
    submits = 0;
    mkdirSync(join(bench.folder, "project/sub"), { recursive: true });
    const ended = job({ id: 12, state: "succeeded" });
    const files = ["code/s.txt", "code/sub/s.txt"].map((path) => ({ node: "n", path, changedAtMs: 1_000 }));
    await bench.serve({
      ListPools: (_, reply) => reply(null, { pools: [{ name: "default" }] }),
      ListNodes: (_, reply) => reply(null, { nodes: [] }),
      SubmitJob: (_, reply) => reply(null, { jobId: 12 + submits++, faults: [] }),
      GetJob: (_, reply) => reply(null, ended),
      WatchJob: (call) => void call.write(ended),
      ListJobFiles: (call) => {
        call.write({ files });
        call.end();
      },
    });
  });
  afterEach(() => bench.end());

  const run = (command: string, input = "") => {
    const [project, to] = [join(bench.folder, "project"), join(bench.folder, "to")];
    const options = ["--download", "s.txt", "--download-to", to, "--workdir", project];
    return bench.run(command.split(" ").toSpliced(-1, 0, ...options), input);
  };

  it.each([
    "#!/bin/sh\n#SBATCH --chdir sub\nls\n",
    "{command: ls, workingDirectory: $GPUMESH_ATTEMPT_DIR/code/sub}",
  ])("has its paths there, if that is in its copy: %j", async (file) => {
    const { exitCode, stderr } = await run("job submit --wait -", file);
    expect(exitCode, stderr).toBe(0);
    expect(readdirSync(join(bench.folder, "to"), { recursive: true })).toEqual(["sub", "sub/s.txt"]);
  });

  it.each([
    ["job submit --wait -", "{command: ls, workingDirectory: /data}"],
    ["job submit --wait -", "{command: ls, workdir: $GPUMESH_ATTEMPT_DIR/code/..}"],
    ["job submit --wait --set workingDirectory=/data -", "#!/bin/sh\nls\n"],
    ["run --upload --set workingDirectory=/data ls", ""],
  ])("is not submitted if that is elsewhere: %s %j", async (command, file) => {
    const { exitCode, stderr } = await run(command, file);
    expect([exitCode, submits]).toEqual([2, 0]);
    expect(stderr).toContain("remove --download, or the job's workingDirectory");
  });
});
