import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import type { Cli } from "../../cli.ts";
import type { Mesh } from "../../client/client.ts";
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
